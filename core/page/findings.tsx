/** What is wrong, and the commands that help. */
import { useEffect, useState } from 'preact/hooks';
import type { ReportedFinding, Readiness } from '../ring/view/explanation.ts';
import { groupBy } from './group-by.ts';
import { Sign, useNamed } from './ring-map.tsx';
import { urgency } from './words.ts';

interface FindingsProps {
  readonly findings: readonly ReportedFinding[];
  /** The ticket that they are about; its name is not repeated. */
  readonly ticket?: string;
}

/** What several members say alike stands once. Notices are left to `geo status`. */
export function Findings({ findings, ticket }: FindingsProps) {
  const urgent = findings.filter((one) => urgency(one) > 0);
  const worstFirst = urgent.toSorted((a, b) => urgency(b) - urgency(a));
  const groups = groupBy(worstFirst, ({ message, next }) => `${message} ${next ?? ''}`);
  if (groups.size === 0) return null;
  const start = ticket === undefined ? 0 : `${ticket}: `.length;
  return (
    <ul class="findings">
      {[...groups].map(([key, [first, ...others]]) => {
        if (first === undefined) return null;
        const { weight, message, next } = first;
        const members = [first, ...others].flatMap(({ member }) => member ?? []);
        return (
          <li key={key}>
            <span class={weight}>
              <span aria-hidden="true">{weight === 'error' ? '✖' : '▲'} </span>
              {members.map((address) => (
                <Sign key={address} address={address} />
              ))}
              {message.slice(start)}
            </span>
            {next !== null && <Command member={members.join(' and ') || null} command={next} />}
          </li>
        );
      })}
    </ul>
  );
}

function useIsWide(): boolean {
  const [query] = useState(() => matchMedia('(min-width: 40rem)'));
  const [isWide, setIsWide] = useState(query.matches);
  useEffect(() => {
    const follow = (): void => setIsWide(query.matches);
    query.addEventListener('change', follow);
    return () => query.removeEventListener('change', follow);
  }, [query]);
  return isWide;
}

/** On a narrow screen, several problems of the ring are folded away, so that the tickets stay in view. */
export function RingProblems({ findings }: FindingsProps) {
  const isWide = useIsWide();
  const urgent = findings.filter((one) => urgency(one) > 0);
  if (urgent.length <= 1) return <Findings findings={urgent} />;
  const tone = urgent.some(({ weight }) => weight === 'error') ? 'error' : 'warning';
  return (
    <details class="problems" open={isWide}>
      <summary class={tone}>{urgent.length} problems of the ring</summary>
      <Findings findings={urgent} />
    </details>
  );
}

type Next = NonNullable<Readiness['tickets'][number]['next']>;

/** A command to type on a host, with a button that copies it. */
export function Command({ member, command }: Next) {
  const [isCopied, setCopied] = useState(false);
  const named = useNamed();
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(command);
    setCopied(true);
  };
  return (
    <span class="command">
      <span>on {named(member ?? 'any member')}:</span> <code>{command}</code>{' '}
      <button type="button" onClick={() => void copy()}>
        {isCopied ? 'Copied' : 'Copy'}
      </button>
    </span>
  );
}
