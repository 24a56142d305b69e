namespace Armadillo.Testing.Chaos.Checking;

/// <summary>Searches for an order of the operations of one key that respects real time and the model.</summary>
/// <remarks>
/// <para>
/// This is the depth-first search of Wing and Gong, with Lowe's cache of visited configurations and his just-in-time order: an operation is
/// linearized only when one that ends requires it. Two rules prune it further. A read-only operation is linearized as soon as it fits,
/// because waiting gains nothing. Operations with an unknown outcome are tried only when all other ways are exhausted.
/// </para>
/// <para>
/// For registers, a first pass lets unknown writes take effect repeatedly. That avoids trying their subsets, and what fails even then is a
/// violation.
/// </para>
/// </remarks>
internal sealed class OrderSearch
{
    private readonly OperationOrder _order;
    private readonly Func<int, int, int> _step;
    private readonly SearchBudget _budget;
    private readonly VisitedNodes _nodes;
    private readonly Stack<(int Node, int Attempt)> _stack = [];
    private readonly PriorityQueue<int, long> _postponed = new();
    private readonly ulong[] _mask;
    private readonly ulong[] _spent;
    private int _deepest;
    private bool _isFound;

    /// <param name="order">The operations.</param>
    /// <param name="step">Returns the state after a state and an operation; -1 when the output of the operation does not fit.</param>
    /// <param name="repeatsUnknown">
    /// Whether an unknown operation may take effect more than once. That allows too much, but avoids trying all their subsets.
    /// </param>
    /// <param name="budget">Ends the search.</param>
    public OrderSearch(OperationOrder order, Func<int, int, int> step, bool repeatsUnknown, SearchBudget budget)
    {
        (_order, _step, _budget) = (order, step, budget);
        _mask = new ulong[CountWords(order.SlotCount)];
        _spent = new ulong[repeatsUnknown ? 0 : CountWords(order.UnknownGroups.Sum(group => group.Length))];
        _nodes = new VisitedNodes(_mask.Length, _spent.Length, budget);
    }

    public Verdict Run()
    {
        Visit(new SearchNode(Position: 0, State: 0, Spent: 0, Parent: -1, Last: -1), spent: [], mustAdvance: false);
        while (!_isFound)
        {
            if (_budget.IsExhausted())
            {
                return Verdict.Unknown;
            }

            if (_stack.TryPop(out var entry))
            {
                TrySucceeded(entry.Node, entry.Attempt);
            }
            else if (_postponed.TryDequeue(out var node, out _))
            {
                TryUnknown(node);
            }
            else
            {
                return Verdict.Violated;
            }
        }

        return Verdict.Valid;
    }

    /// <summary>Returns the nodes of the order that got furthest. No order gets past the position of the last one.</summary>
    public List<SearchNode> GetLongestOrder()
    {
        var path = new List<SearchNode>();
        for (var number = _deepest; number >= 0; number = _nodes[number].Parent)
        {
            path.Add(_nodes[number]);
        }

        path.Reverse();
        return path;
    }

    private static int CountWords(int bits) => (bits + 63) / 64;

    private static bool Has(ReadOnlySpan<ulong> bits, int bit) => (bits[bit >> 6] & (1UL << bit)) != 0;

    private static void Toggle(ulong[] bits, int bit) => bits[bit >> 6] ^= 1UL << bit;

    /// <summary>Goes through the window twice: first for the operations that let the position advance, then for the others.</summary>
    private void TrySucceeded(int number, int attempt)
    {
        var node = _nodes[number];
        var window = _order.GetWindow(node.Position);
        for (; attempt < 2 * window.Length; attempt++)
        {
            var position = window[attempt % window.Length];
            var (slot, operation) = (_order.Slots[position], _order.Succeeded[position]);
            if (_order.IsReadOnly[position] || Has(_nodes.GetMask(number), slot)
                || _step(node.State, operation) is not (>= 0 and var state))
            {
                continue;
            }

            _nodes.GetMask(number).CopyTo(_mask);
            Toggle(_mask, slot);
            _stack.Push((number, attempt + 1));
            Visit(node with { State = state, Parent = number, Last = operation }, spent: [], mustAdvance: attempt < window.Length);
            return;
        }
    }

    private void TryUnknown(int number)
    {
        var node = _nodes[number];
        foreach (var group in _order.UnknownGroups)
        {
            if (group[0].FirstPosition > node.Position || _isFound || _budget.IsExhausted())
            {
                return;
            }

            if (FindUnspent(group, node) is { } unknown && _step(node.State, unknown.Index) is var state && state != node.State)
            {
                _nodes.GetMask(number).CopyTo(_mask);
                if (_spent.Length > 0)
                {
                    _nodes.GetSpent(node.Spent).CopyTo(_spent);
                    Toggle(_spent, unknown.Number);
                }

                Visit(node with { State = state, Parent = number, Last = unknown.Index }, _spent, mustAdvance: false);
            }
        }
    }

    /// <summary>The operations of a group are interchangeable once they have started, so the earliest stands for all.</summary>
    private UnknownOperation? FindUnspent(UnknownOperation[] group, SearchNode node)
    {
        foreach (var unknown in group)
        {
            if (_spent.Length == 0 || !Has(_nodes.GetSpent(node.Spent), unknown.Number))
            {
                return unknown.FirstPosition <= node.Position ? unknown : null;
            }
        }

        return null;
    }

    /// <summary>Adds a node with the mask in <see cref="_mask"/>, after all that follows from it without a choice.</summary>
    private void Visit(SearchNode node, ReadOnlySpan<ulong> spent, bool mustAdvance)
    {
        var position = Advance(node.Position, node.State);
        _isFound = position == _order.Succeeded.Length;
        if (_isFound || (mustAdvance && position == node.Position)
            || _nodes.TryAdd(node with { Position = position }, _mask, spent) is not (>= 0 and var number))
        {
            return;
        }

        _deepest = position > _nodes[_deepest].Position ? number : _deepest;
        _stack.Push((number, 0));
        if (_order.UnknownGroups.Count > 0 && _order.UnknownGroups[0][0].FirstPosition <= position)
        {
            // The furthest node first, and among equals the oldest, which has usually spent least.
            _postponed.Enqueue(number, ((long)-position << 32) + number);
        }
    }

    private int Advance(int position, int state)
    {
        for (; position < _order.Succeeded.Length; Toggle(_mask, _order.Slots[position++]))
        {
            if (Has(_mask, _order.Slots[position]))
            {
                continue;
            }

            // A long stretch of reads is all linearized here.
            if (_budget.IsExhausted())
            {
                break;
            }

            foreach (var other in _order.GetWindow(position))
            {
                if (_order.IsReadOnly[other] && !Has(_mask, _order.Slots[other]) && Fits(state, _order.Succeeded[other]))
                {
                    Toggle(_mask, _order.Slots[other]);
                }
            }

            if (!Has(_mask, _order.Slots[position]))
            {
                break;
            }
        }

        return position;
    }

    private bool Fits(int state, int readOnlyOperation) => _step(state, readOnlyOperation) switch
    {
        < 0 => false,
        var next when next == state => true,
        _ => throw new InvalidOperationException("IsReadOnly of the model is true for an operation that changes the state."),
    };
}
