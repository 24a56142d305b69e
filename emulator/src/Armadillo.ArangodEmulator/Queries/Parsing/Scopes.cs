using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>The variables that are visible at the parser's position.</summary>
internal sealed class Scopes
{
    /// <summary>arangod's limit of registers. The variables of inline expressions need none.</summary>
    private const int MaxVisibleVariables = 1000;

    private readonly Stack<Block> _blocks = new([new Block()]);

    /// <summary>The variables of a whole query, which is the size of its rows.</summary>
    public int VariableCount { get; private set; }

    /// <summary>How many subqueries are open.</summary>
    public int Level => _blocks.Count - 1;

    public bool IsInLoop => _blocks.Peek().InLoop is not null;

    /// <summary>What COLLECT INTO collects: the variables since the first FOR of this block, or without one all of the block.</summary>
    public IEnumerable<Variable> Collectable => _blocks.Peek().Innermost.Values.Where(static variable => variable.Name.Length > 0);

    /// <summary>What CURRENT means, and the level of subqueries at which it was introduced.</summary>
    public Stack<(Variable Variable, int Level)> Current { get; } = new();

    /// <summary>The variables of the COLLECT that is being read, which its own expressions must not use.</summary>
    public HashSet<Variable> Pending { get; } = [];

    public void EnterSubquery() => _blocks.Push(new Block());

    public void LeaveSubquery() => _blocks.Pop();

    public void EnterLoop() => _blocks.Peek().InLoop ??= new(StringComparer.Ordinal);

    /// <summary>Hides the variables of the loops, apart from those that the COLLECT has declared.</summary>
    public void FinishCollect(IReadOnlyCollection<Variable> declared)
    {
        var variables = _blocks.Peek().InLoop;
        foreach (var name in variables?.Keys.Where(name => !declared.Contains(variables[name])).ToList() ?? [])
        {
            variables!.Remove(name);
        }

        Pending.ExceptWith(declared);
    }

    public Variable Declare(Token name)
    {
        if (FindDeclared(name.Text) is not null)
        {
            throw new QueryError(1511, $"variable '{name.Text}' is assigned multiple times");
        }

        if (_blocks.Sum(static block => block.TopLevel.Count + (block.InLoop?.Count ?? 0)) >= MaxVisibleVariables)
        {
            throw new QueryError(32, $"too many registers ({MaxVisibleVariables}) needed for AQL query") { Status = 500 };
        }

        return _blocks.Peek().Innermost[name.Text] = new Variable(name.Text, VariableCount++);
    }

    /// <summary>Declares OLD or NEW. It replaces that of an earlier write, and yields to a variable of the same name.</summary>
    public Variable DeclareSpecial(string name) => _blocks.Peek().Innermost["$" + name] = CreateHidden();

    public Variable CreateHidden() => new("", VariableCount++);

    /// <summary>Returns null if the name is not that of a variable.</summary>
    public Variable? Find(Token name)
    {
        var variable = FindDeclared(name.Text) ?? (name.Text is "OLD" or "NEW" ? FindDeclared("$" + name.Text) : null);
        if (variable is not null && Pending.Contains(variable))
        {
            throw QueryError.Syntax($"use of COLLECT variable '{name.Text}' inside same COLLECT's expression", name.Position, 1512);
        }

        if (variable is not null || name.Text != "CURRENT" || !Current.TryPeek(out var current))
        {
            return variable;
        }

        // arangod runs a subquery before the expression around it, when CURRENT has no value yet.
        return current.Level == Level ? current.Variable : throw QueryError.Refusal("CURRENT in a subquery", name.Position);
    }

    private Variable? FindDeclared(string name) => _blocks
        .Select(block => block.InLoop?.GetValueOrDefault(name) ?? block.TopLevel.GetValueOrDefault(name))
        .FirstOrDefault(static variable => variable is not null);

    private sealed class Block
    {
        public OrderedDictionary<string, Variable> TopLevel { get; } = new(StringComparer.Ordinal);

        /// <summary>Null before the first FOR.</summary>
        public OrderedDictionary<string, Variable>? InLoop { get; set; }

        public OrderedDictionary<string, Variable> Innermost => InLoop ?? TopLevel;
    }
}
