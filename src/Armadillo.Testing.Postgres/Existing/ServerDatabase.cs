using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Npgsql;

namespace Armadillo.Testing.Postgres.Existing;

/// <summary>A database of an existing server, whoever has created it.</summary>
internal sealed record ServerDatabase(uint Id, string Name, string Owner)
{
    public const string Query = "SELECT oid, datname::text, pg_get_userbyid(datdba)::text FROM pg_database";

    public static ServerDatabase Read(NpgsqlDataReader row) => new(row.GetFieldValue<uint>(0), row.GetString(1), row.GetString(2));

    /// <summary>
    /// Returns the OID with which a run creates a database. It is the proof of that: unlike a comment, it is there from the first moment.
    /// A copy, a renamed database and a new one with the same name do not have the OID that belongs to their name.
    /// </summary>
    public static uint GetSignedId(string run, string name)
    {
        var hash = BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{run} {name}")));

        // Far above the OIDs that the server assigns, and below 2^31, which is the limit of CREATE DATABASE in early versions of 15.
        return (1u << 30) | (hash >> 2);
    }

    public bool IsSignedBy(string run) => Id == GetSignedId(run, Name);
}
