namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A result that a run may have.</summary>
/// <param name="Order">The letters of the actions that have run; empty for none.</param>
/// <param name="Masked">The result.</param>
/// <param name="HasRestart">Whether it includes what the application writes at its start.</param>
internal sealed record AllowedResult(string Order, MaskedResult Masked, bool HasRestart = false);

/// <summary>What an action has told its caller in a control.</summary>
/// <param name="Row">The response.</param>
/// <param name="Outcome">The outcome.</param>
/// <param name="HasWritten">Whether the action has changed anything.</param>
internal sealed record SerialResponse(MaskedRow Row, ActionOutcome Outcome, bool HasWritten);

/// <summary>Everything that the controls of a sweep show: the allowed results, and which of their parts vary.</summary>
internal sealed class AllowedResults
{
    private readonly bool _areCopies;
    private readonly int _actionCount;
    private readonly List<(Control Control, MaskedResult Masked)> _controls;
    private readonly HashSet<string> _regularTexts = [];
    private readonly HashSet<string> _irregularSources = [];
    private readonly List<(int Action, SerialResponse Response)> _responses = [];

    /// <param name="controls">The controls, the oldest first.</param>
    /// <param name="areCopies">Whether all actions are the same, so that one order stands for all.</param>
    /// <param name="background">Tells which rows are not the actions' work.</param>
    public AllowedResults(IReadOnlyList<Control> controls, bool areCopies, BackgroundRows background)
    {
        (_areCopies, _actionCount, Background) = (areCopies, controls[0].Result.Outcomes.Count, background);
        Masks = new ResultMasks(controls.GroupBy(control => (control.Order, control.HasRestart), control => control.Result));
        _controls = [.. controls.Select(control => (control, Masks.Apply(control.Result)))];
        All = ListResults(_controls);
        EvictedKeys = CacheEvidence.FindEvictedKeys([.. controls.Where(control => control.KnowsLastAction)], Masks);
        CompareControls();
        foreach (var (control, masked) in _controls.Where(entry => entry.Control is { HasRestart: false, KnowsLastAction: true }))
        {
            var action = control.Order[^1] - 'A';
            var hasWritten = control.ListLastChanges().Any(background.GetFilter(control.Result));
            _responses.Add((action, new SerialResponse(masked.Responses[action]!, control.Result.Outcomes[action]!, hasWritten)));
        }
    }

    public ResultMasks Masks { get; }

    public BackgroundRows Background { get; }

    public IEnumerable<Control> Controls => _controls.Select(entry => entry.Control);

    /// <summary>The results of the controls and the state before them, the longest orders first.</summary>
    public IReadOnlyList<AllowedResult> All { get; }

    public IReadOnlyList<(Control Control, MaskedResult Masked)> MaskedControls => _controls;

    public IReadOnlySet<string> EvictedKeys { get; }

    /// <summary>One row of each kind that the controls of one order do not all have.</summary>
    public List<MaskedRow> IrregularRows { get; } = [];

    /// <summary>The rows of the controls that are the actions' work.</summary>
    public IEnumerable<MaskedRow> OwnRows =>
        _controls.Where(entry => !entry.Control.HasRestart).SelectMany(entry => ListOwnRows(entry.Masked));

    public IEnumerable<MaskedRow> Responses => _responses.Select(entry => entry.Response.Row);

    /// <summary>Returns <see cref="All"/> with the keys of unmoved sequences masked in some further columns.</summary>
    public List<AllowedResult> WithAssumedKeys(IReadOnlySet<ColumnId> columns) =>
        ListResults(_controls.ConvertAll(entry => (entry.Control, Masks.Apply(entry.Control.Result, columns))));

    public List<SerialResponse> GetResponses(int action) =>
        [.. _responses.Where(entry => _areCopies || entry.Action == action).Select(entry => entry.Response)];

    /// <summary>Returns whether a row is not one of those that all controls have, in a table in which they disagree.</summary>
    public bool IsOccasional(MaskedRow row) => _irregularSources.Contains(row.Row.Source) && !_regularTexts.Contains(row.Text);

    private IEnumerable<MaskedRow> ListOwnRows(MaskedResult result)
    {
        var isOwn = Background.GetFilter(result.Result);
        return result.Rows.Where(row => isOwn(row.Row));
    }

    private void CompareControls()
    {
        var irregular = new HashSet<string>();
        foreach (var group in _controls.GroupBy(entry => (entry.Control.Order, entry.Control.HasRestart), entry => entry.Masked))
        {
            var runs = group.Select(result => ListOwnRows(result).ToList()).ToList();
            var unequal = Multisets.FindUnequal(runs.ConvertAll(rows => rows.Select(row => row.Text)));
            _regularTexts.UnionWith(runs[0].Select(row => row.Text));
            IrregularRows.AddRange(runs.SelectMany(rows => rows).Where(row => unequal.Contains(row.Text) && irregular.Add(row.Text)));
        }

        _regularTexts.ExceptWith(irregular);
        _irregularSources.UnionWith(IrregularRows.Select(row => row.Row.Source));
    }

    private List<AllowedResult> ListResults(List<(Control Control, MaskedResult Masked)> controls)
    {
        var results = new List<AllowedResult>();
        foreach (var (control, masked) in controls)
        {
            foreach (var order in _areCopies ? SerialOrders.List(_actionCount, control.Order.Length) : [control.Order])
            {
                results.Add(new AllowedResult(order, Mirror(masked, control.Order, order), control.HasRestart));
            }
        }

        results.Add(new AllowedResult("", Masks.Apply(new RunResult([], new ActionOutcome?[_actionCount]))));
        return [.. results.OrderByDescending(result => result.Order.Length)];
    }

    /// <summary>Returns the result of one order of copies as that of another.</summary>
    private static MaskedResult Mirror(MaskedResult result, string original, string order)
    {
        if (order == original)
        {
            return result;
        }

        var responses = new MaskedRow?[result.Responses.Count];
        foreach (var (from, to) in original.Zip(order))
        {
            var response = result.Responses[from - 'A']!;
            responses[to - 'A'] = new MaskedRow(response.Row with { Server = $"{to}" }, response.Cells) { Headers = response.Headers };
        }

        return result with { Responses = responses };
    }
}
