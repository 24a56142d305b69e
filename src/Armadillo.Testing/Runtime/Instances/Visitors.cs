namespace Armadillo.Testing.Instances;

/// <summary>The set-ups and tests that can write to a topology while another test has exclusive access to it.</summary>
internal sealed class Visitors
{
    private readonly Lock _lock = new();
    private readonly List<Visitor> _present = [];
    private readonly List<string> _arrivals = [];

    /// <summary>Adds a visitor, unless it is present already.</summary>
    /// <param name="owner">Identifies the set-up or the test.</param>
    /// <param name="name">Describes the visitor in messages.</param>
    /// <param name="isPresent">Returns false when the visit is over.</param>
    public void Add(object owner, string name, Func<bool> isPresent)
    {
        lock (_lock)
        {
            _present.RemoveAll(visitor => !visitor.IsPresent());
            if (!_present.Exists(visitor => visitor.Owner == owner))
            {
                _present.Add(new Visitor(owner, name, isPresent));
                _arrivals.Add(name);
            }
        }
    }

    /// <summary>Returns a function that names all visitors that have been present at any time since this call.</summary>
    public Func<List<string>> Watch()
    {
        lock (_lock)
        {
            var present = _present.Where(visitor => visitor.IsPresent()).Select(visitor => visitor.Name).ToList();
            var arrivalCount = _arrivals.Count;
            return () => [.. present.Union(ListArrivalsAfter(arrivalCount))];
        }
    }

    private List<string> ListArrivalsAfter(int count)
    {
        lock (_lock)
        {
            return _arrivals[count..];
        }
    }

    private sealed record Visitor(object Owner, string Name, Func<bool> IsPresent);
}
