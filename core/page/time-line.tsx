/** Who held which ticket over the last day, week or month. */
import { useEffect, useState } from 'preact/hooks';
import type { TimeLineDocument } from '../api/page-documents.ts';
import { ask } from './ask.ts';
import { useSign } from './ring-map.tsx';
import { timeText } from './words.ts';
import { spanText } from '../base/span.ts';

const HOUR_MS = 3_600_000;
const periods = { day: 24 * HOUR_MS, week: 168 * HOUR_MS, month: 720 * HOUR_MS };
type Period = keyof typeof periods;
const names: readonly Period[] = ['day', 'week', 'month'];

/** A move leaves a ticket without a holder for less. */
const MOMENT_MS = 2000;

type Line = TimeLineDocument['tickets'][number];
type Span = Line['spans'][number];

/** `version` changes when somebody else may hold a ticket. */
export function TimeLine({ version }: { readonly version: string }) {
  const [period, setPeriod] = useState<Period>('day');
  const [line, setLine] = useState<TimeLineDocument | null>(null);
  const [failure, setFailure] = useState<string | null>(null);
  useEffect(() => {
    const sinceEpochMs = String(Date.now() - periods[period]);
    void ask<TimeLineDocument>(`timeline?sinceEpochMs=${sinceEpochMs}`).then((answer) => {
      setFailure(answer.ok ? null : answer.message);
      if (answer.ok) setLine(answer.value);
    });
  }, [period, version]);
  return (
    <section aria-labelledby="time-line">
      <header>
        <h2 id="time-line">Ticket holders</h2>
        <fieldset class="choice">
          <legend class="unseen">Period</legend>
          {names.map((name) => (
            <label key={name}>
              <input
                type="radio"
                name="period"
                checked={name === period}
                onChange={() => setPeriod(name)}
              />
              {name}
            </label>
          ))}
        </fieldset>
      </header>
      {failure !== null && <p class="error">{failure}</p>}
      <ul class="lines">
        {line?.tickets.map((ticket) => (
          <TicketLine key={ticket.ticket} line={ticket} frame={line} />
        ))}
      </ul>
      <p class="axis" aria-hidden="true">
        <span>a {period} ago</span>
        <span>now</span>
      </p>
      <p class="legend">
        <span>▲ failover</span> <span>◆ move</span> <span>● granted by hand</span>{' '}
        <span class="gap">no site</span>
      </p>
    </section>
  );
}

type Frame = Pick<TimeLineDocument, 'sinceEpochMs' | 'takenEpochMs'>;

function TicketLine({ line, frame }: { readonly line: Line; readonly frame: Frame }) {
  const { sinceEpochMs, takenEpochMs } = frame;
  const percent = (epochMs: number): number =>
    (100 * (Math.max(epochMs, sinceEpochMs) - sinceEpochMs)) / (takenEpochMs - sinceEpochMs);
  return (
    <li>
      <span class="name">{line.ticket}</span>
      <svg class="strip" role="img" aria-label={lineText(line, frame)}>
        {line.spans.map((span, index) => {
          const from = percent(span.fromEpochMs);
          const next = line.spans.slice(index + 1).find(({ site }) => site !== null);
          const room = next === undefined ? 100 : percent(next.fromEpochMs) - from;
          return (
            <SpanView
              key={span.fromEpochMs}
              span={span}
              text={spanLine(span, frame)}
              from={from}
              until={percent(span.untilEpochMs ?? takenEpochMs)}
              isMarked={span.site !== null && span.fromEpochMs >= sinceEpochMs && room > 1.5}
            />
          );
        })}
      </svg>
      <span class={line.unheldMs > MOMENT_MS ? 'warning' : 'soft'}>
        {line.unheldMs > 0
          ? `${spanText(line.unheldMs)} without a holder`
          : line.spans.length === 0
            ? 'no record'
            : 'no gap'}
      </span>
    </li>
  );
}

interface SpanProps {
  readonly span: Span;
  readonly text: string;
  /** In percent of the period. */
  readonly from: number;
  readonly until: number;
  /** It began within the period, and its mark has room. */
  readonly isMarked: boolean;
}

const percentText = (value: number): string => `${value.toFixed(3)}%`;
/** A failover of seconds shows in a month, too. */
const WIDTH_MIN = 0.4;

function SpanView({ span, text, from, until, isMarked }: SpanProps) {
  const { letter, colour } = useSign(span.site ?? '');
  const width = Math.max(WIDTH_MIN, until - from);
  return (
    <g class={span.site === null ? 'gap' : colour}>
      <title>{text}</title>
      <rect x={percentText(Math.min(from, 100 - width))} width={percentText(width)} />
      {span.site !== null && width > 4 && (
        <text x={percentText(from + width / 2)} y="2.4em">
          {letter}
        </text>
      )}
      {isMarked && (
        <text class="mark" x={percentText(Math.min(99, Math.max(1, from)))} y="0.9em">
          {markOf(span)}
        </text>
      )}
    </g>
  );
}

const markOf = ({ event, by }: Span): string =>
  event === 'move' ? '◆' : by === 'failover' ? '▲' : '●';

const spanLine = ({ site, fromEpochMs, event, by }: Span, { takenEpochMs }: Frame): string =>
  `${site ?? 'no site'} since ${timeText(fromEpochMs, takenEpochMs)}: ${event} by ${by}`;

const lineText = ({ ticket, spans }: Line, frame: Frame): string =>
  `${ticket}: ${spans.map((span) => spanLine(span, frame)).join('; ') || 'no site'}`;
