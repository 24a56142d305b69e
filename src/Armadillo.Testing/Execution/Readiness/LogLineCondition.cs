using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Readiness;

/// <param name="pattern">Matched against single lines.</param>
/// <param name="beginning">Where in the log the first line stands that counts. Default: at the last launch.</param>
internal sealed class LogLineCondition(Regex pattern, LogMark? beginning = null) : Condition
{
    internal const string DescriptionStart = "a log line matches";

    private const long MaxBytes = 64 << 20;

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    /// <summary>One thread reads the logs of all instances, so a slow pattern must not block it.</summary>
    private readonly Regex _pattern = pattern.MatchTimeout == Regex.InfiniteMatchTimeout
        ? new Regex(pattern.ToString(), pattern.Options & ~RegexOptions.Compiled, MatchTimeout)
        : pattern;

    public override string Description => $"{DescriptionStart} /{_pattern}/";

    internal override ConditionProbe CreateProbe(ConditionContext context)
    {
        var search = new Search(context, _pattern, beginning);
        return new SimpleProbe(_ => ValueTask.FromResult(search.GetResult()), search);
    }

    private sealed class Search : IDisposable
    {
        private readonly Regex _pattern;
        private readonly Action _requestCheck;
        private readonly IDisposable _subscription;
        private readonly InstanceLog _log;
        private volatile string? _match;
        private volatile string? _problem;
        private int _lineCount;
        private IReadOnlyList<string> _unfinishedLines = [];

        public Search(ConditionContext context, Regex pattern, LogMark? beginning)
        {
            _pattern = pattern;
            _requestCheck = context.RequestCheck;

            _log = context.Target.Log;

            // First subscribe, then read what is there: a line between the two is seen twice rather than never.
            _subscription = context.Target.Log.Listen(OnLine);
            foreach (var line in beginning is { } mark ? _log.EnumerateSince(mark, MaxBytes) : _log.ReadSinceLaunch())
            {
                OnLine(line);
            }
        }

        public (bool IsMet, string Detail) GetResult()
        {
            MatchUnfinishedLines();
            var detail = _match ?? _problem
                ?? string.Create(CultureInfo.InvariantCulture, $"{Volatile.Read(ref _lineCount)} lines, none matches");
            return (_match is not null, detail);
        }

        public void Dispose() => _subscription.Dispose();

        /// <summary>A prompt has no line break. One that has not changed since the last check is complete.</summary>
        private void MatchUnfinishedLines()
        {
            var unfinishedLines = _match is null ? _log.UnfinishedLines.ToList() : [];
            foreach (var text in unfinishedLines.Intersect(_unfinishedLines))
            {
                Match(text);
            }

            _unfinishedLines = unfinishedLines;
        }

        private void OnLine(LogLine line)
        {
            Interlocked.Increment(ref _lineCount);
            Match(line.Text);
        }

        private void Match(string text)
        {
            if (_match is not null || _problem is not null)
            {
                return;
            }

            try
            {
                if (_pattern.IsMatch(text))
                {
                    _match = text;
                    _requestCheck();
                }
            }
            catch (RegexMatchTimeoutException e)
            {
                _problem = $"the pattern took more than {e.MatchTimeout.TotalSeconds:0.#} s for one line and is no longer tried";
            }
        }
    }
}
