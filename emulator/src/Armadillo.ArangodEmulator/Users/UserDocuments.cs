using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Documents;

namespace Armadillo.ArangodEmulator.Users;

/// <summary>Lets queries read the users of a single server as the collection _users. They are stored in a separate file.</summary>
internal sealed class UserDocuments(UserStore users) : IDocuments
{
    public string CollectionName => UserDocument.Collection;

    public bool WaitForSync => false;

    public bool IsEdge => false;

    public Task<IReadOnlyList<DocumentOutcome>> ApplyAsync(DocumentCommand command, CancellationToken cancellationToken) =>
        throw DataError.NotEmulated($"access to single documents of {UserDocument.Collection}");

    public Task<IReadOnlyList<JsonObject>> AllAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<JsonObject>>([.. users.All.Select(UserDocument.From)]);
}
