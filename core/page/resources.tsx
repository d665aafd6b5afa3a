/** The resources of a ticket, each with its state. */
import type { ResourceState } from '../ring/view/explanation.ts';

const tones: Readonly<Record<string, string>> = {
  started: 'good',
  promoted: 'good',
  failed: 'error',
};

interface ResourcesProps {
  readonly ticket: string;
  readonly resources: readonly ResourceState[];
}

export const Resources = ({ ticket, resources }: ResourcesProps) =>
  resources.length === 0 ? null : (
    <ul class="resources" aria-label={`Resources of ${ticket}`}>
      {resources.map(({ id, state }) => (
        <li key={id}>
          {id} <span class={tones[state] ?? 'soft'}>{state}</span>
        </li>
      ))}
    </ul>
  );
