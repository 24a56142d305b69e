using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Armadillo.Testing.Redis.Existing;

/// <summary>The keys that the tests have written in a claimed database. Redis does not record who wrote a key.</summary>
internal sealed class WrittenKeys
{
    /// <summary>Hashes of all arguments, because only the server knows which of them are keys.</summary>
    private readonly ConcurrentDictionary<UInt128, bool> _arguments = [];
    private volatile bool _hasRunScript;

    public void Add(IEnumerable<byte[]> arguments)
    {
        foreach (var argument in arguments)
        {
            _arguments[Hash(argument)] = true;
        }
    }

    /// <summary>Notes a script. It can make up the names of its keys, as those of job queues do, so any key may be its own.</summary>
    public void AddScript() => _hasRunScript = true;

    public bool Contains(byte[] key) => _hasRunScript || _arguments.ContainsKey(Hash(key));

    private static UInt128 Hash(byte[] bytes) => BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(bytes));
}
