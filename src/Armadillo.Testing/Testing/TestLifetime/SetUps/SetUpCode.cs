namespace Armadillo.Testing.TestLifetime.SetUps;

/// <summary>Set-up code that several classes have, such as a class fixture. A static flag may let it do its work only once.</summary>
/// <param name="isSameForEachClass">Whether it cannot know for which class it runs, unlike a method of a base class.</param>
internal sealed class SetUpCode(bool isSameForEachClass)
{
    private int _userCount;

    public bool IsSameForEachClass => isSameForEachClass;

    /// <summary>Whether a class with this code has not ended yet.</summary>
    public bool HasUsers => Volatile.Read(ref _userCount) > 0;

    public void AddUser() => Interlocked.Increment(ref _userCount);

    public void RemoveUser() => Interlocked.Decrement(ref _userCount);
}
