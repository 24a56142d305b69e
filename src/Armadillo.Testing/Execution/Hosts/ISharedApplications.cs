namespace Armadillo.Testing.Hosts;

/// <summary>Tells who else can use the applications that a test class has started.</summary>
internal interface ISharedApplications
{
    /// <summary>Returns whether the fixtures or the static fields of the class lead to a host.</summary>
    bool FindsFromClass(ApplicationHost host);

    /// <summary>Returns whether those or the other classes of the assembly do.</summary>
    bool FindsInAssembly(ApplicationHost host);
}
