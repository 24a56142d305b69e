namespace Armadillo.Testing;

/// <summary>Specifies which tests see what the set-up of a class or collection writes to servers that several classes use.</summary>
public enum ClassSetUpMode
{
    /// <summary>The data belongs to the class, except for <c>OnceAsync</c>. A test for which that is impossible fails.</summary>
    Automatic,

    /// <summary>What a set-up writes becomes part of the baseline of all later classes, until its own teardown removes it.</summary>
    Shared,

    /// <summary>The same as <see cref="Automatic"/>.</summary>
    PerClass,
}
