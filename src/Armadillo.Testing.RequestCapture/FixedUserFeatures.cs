using System.Collections;
using System.Security.Claims;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Features.Authentication;

namespace Armadillo.Testing.RequestCapture;

/// <summary>
/// The features of a copy that keeps the user of its original, whoever the authentication finds. The handler of a test often signs in
/// whom the test has named last.
/// </summary>
internal sealed class FixedUserFeatures : IFeatureCollection
{
    private readonly IFeatureCollection _features;

    public FixedUserFeatures(IFeatureCollection features, ClaimsPrincipal user)
    {
        _features = features;
        features.Set<IHttpAuthenticationFeature>(new FixedUser(user));
    }

    public bool IsReadOnly => false;

    public int Revision => _features.Revision;

    public object? this[Type key]
    {
        get => _features[key];
        set
        {
            // The authentication middleware replaces the whole feature.
            if (key != typeof(IHttpAuthenticationFeature))
            {
                _features[key] = value;
            }
        }
    }

    public TFeature? Get<TFeature>() => _features.Get<TFeature>();

    public void Set<TFeature>(TFeature? instance) => this[typeof(TFeature)] = instance;

    public IEnumerator<KeyValuePair<Type, object>> GetEnumerator() => _features.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private sealed class FixedUser(ClaimsPrincipal user) : IHttpAuthenticationFeature
    {
        public ClaimsPrincipal? User
        {
            get => user;
            set { }
        }
    }
}
