using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class NoteServer() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE notes (text text)"));

/// <summary>For classes that leave the baseline as it is.</summary>
[CollectionDefinition(nameof(NoteServer))]
public sealed class SharedNoteServer : ICollectionFixture<SharedSeries<NoteServer>>;
