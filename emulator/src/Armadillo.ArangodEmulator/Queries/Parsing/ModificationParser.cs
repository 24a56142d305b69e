using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Modifications;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>Reads one INSERT, UPDATE, REPLACE, REMOVE or UPSERT.</summary>
internal sealed class ModificationParser(ParserState state, ExpressionParser expressions)
{
    private readonly TokenReader _tokens = state.Tokens;

    public Modification Read()
    {
        var statement = _tokens.Next().Text;
        Modification operation = statement switch
        {
            "INSERT" => ReadInsert(),
            "UPSERT" => ReadUpsert(),
            _ => ReadChange(statement),
        };
        state.Query.Modifications.Add(operation);
        return operation;
    }

    private static DocumentVerb VerbOf(string statement) => Enum.Parse<DocumentVerb>(statement, ignoreCase: true);

    private InsertOperation ReadInsert()
    {
        var document = expressions.ReadBeforeCollection();
        var target = ReadTarget("INSERT");
        var mayOverwrite = target.Options.Literal?.Members
            .Any(static m => m.Name is Literal { Value.AsString: "overwrite" or "overwriteMode" });
        var old = mayOverwrite == true ? state.Scopes.DeclareSpecial("OLD") : null;
        return new InsertOperation(document, target) { Old = old, New = state.Scopes.DeclareSpecial("NEW") };
    }

    private ChangeOperation ReadChange(string statement)
    {
        var removes = statement == "REMOVE";
        var selector = expressions.ReadBeforeCollection();
        var content = !removes && _tokens.Take("WITH") ? expressions.ReadBeforeCollection() : null;
        return new ChangeOperation(VerbOf(statement), selector, content, ReadTarget(statement))
        {
            Old = state.Scopes.DeclareSpecial("OLD"),
            New = removes ? null : state.Scopes.DeclareSpecial("NEW"),
        };
    }

    private UpsertOperation ReadUpsert()
    {
        var lookup = ReadLookup();
        var old = state.Scopes.DeclareSpecial("OLD");
        _tokens.Expect("INSERT");
        var inserted = expressions.Read();
        if (_tokens.Current.Symbol is not ("UPDATE" or "REPLACE"))
        {
            throw _tokens.Unexpected();
        }

        var verb = VerbOf(_tokens.Next().Text);
        var change = expressions.ReadBeforeCollection();
        var target = ReadTarget("UPSERT");
        return new UpsertOperation(lookup, inserted, verb, change, target) { Old = old, New = state.Scopes.DeclareSpecial("NEW") };
    }

    private UpsertLookup ReadLookup()
    {
        if (_tokens.Take("FILTER"))
        {
            var current = state.Scopes.CreateHidden();
            state.Scopes.Current.Push((current, state.Scopes.Level));
            var condition = expressions.Read();
            state.Scopes.Current.Pop();
            return new FilterLookup(current, condition);
        }

        var position = _tokens.Current.Position;
        var example = expressions.Read();
        if (example is not (ObjectLiteral or BindParameter))
        {
            throw QueryError.Syntax("expecting object literal with literal attribute names in example", position);
        }

        return new ExampleLookup(example);
    }

    private WriteTarget ReadTarget(string statement)
    {
        if (!_tokens.Take("INTO"))
        {
            _tokens.Expect("IN");
        }

        if (_tokens.Current is not ({ Kind: TokenKind.Name or TokenKind.String } or { IsCollectionParameter: true }))
        {
            throw _tokens.Unexpected("identifier or quoted string or bind data source parameter");
        }

        var collection = state.CreateCollection(_tokens.Next(), AccessKind.Write);
        return new WriteTarget(collection, expressions.ReadOptions(statement), IsNested: state.Scopes.Level > 0);
    }
}
