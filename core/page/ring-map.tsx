/** The members of the ring and their links, drawn small, with a list that says the same in words. */
import type { RingMap } from '../ring/view/explanation.ts';
import { withNames, type MemberNames } from '../ring/view/member-names.ts';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { groupBy } from './group-by.ts';

/** The members, for the letters by which they are called on the page. */
export const Members = createContext<RingMap['members']>([]);

/** Names by address. */
export const Names = createContext<MemberNames>({});

/** Returns a function that puts names in place of the addresses in a text. */
export function useNamed(): (text: string) => string {
  const names = useContext(Names);
  return (text) => withNames(names, text);
}

type Member = RingMap['members'][number];

/** Sites have colours, which the time line uses too. */
function signOf(members: readonly Member[], address: string) {
  const index = members.findIndex((member) => member.address === address);
  const sites = members.filter(({ role }) => role === 'site');
  const site = sites.findIndex((member) => member.address === address);
  return {
    letter: index < 0 ? '?' : String.fromCharCode(65 + index),
    colour: site < 0 ? 'no-site' : `site-${String((site % 6) + 1)}`,
  };
}

export const useSign = (address: string) => signOf(useContext(Members), address);

interface Addressed {
  readonly address: string;
}

/** The letter of a member, which is read out as its name. */
export function Sign({ address }: Addressed) {
  const { letter, colour } = useSign(address);
  const name = useNamed()(address);
  return (
    <b class={`sign ${colour}`} role="img" aria-label={name} title={name}>
      {letter}
    </b>
  );
}

/** Letter and name of a member. */
export const Place = ({ address }: Addressed) => (
  <span class="place">
    <span aria-hidden="true">
      <Sign address={address} />
    </span>
    <span class="address">{useNamed()(address)}</span>
  </span>
);

const stateTexts = { votes: '', barred: 'its vote does not count', silent: 'does not answer' };

export function RingMapView({ map, held }: MapProps) {
  const named = useNamed();
  const groups = [...groupBy(map.members, ({ location = '' }) => location)];
  return (
    <div class="map">
      <Drawing map={map} order={groups.flatMap(([, members]) => members)} />
      <div>
        {groups.map(([location, members]) => (
          <div key={location}>
            {(location || groups.length > 1) && <h3>{location || 'elsewhere'}</h3>}
            <ul>
              {members.map(({ address, role, state, isServer, isWitness }) => (
                <li key={address} class={state}>
                  <Place address={address} />
                  <span>
                    {isWitness === true ? 'object store' : role}
                    {named(address) !== address && ` ${address}`}
                    {isServer && ', this page'}
                    {held(address) > 0 &&
                      `, holds ${String(held(address))} ticket${held(address) > 1 ? 's' : ''}`}
                    {state !== 'votes' && <strong> {stateTexts[state]}</strong>}
                  </span>
                </li>
              ))}
            </ul>
          </div>
        ))}
      </div>
    </div>
  );
}

interface MapProps {
  readonly map: RingMap;
  /** How many tickets a member holds. */
  readonly held: (address: string) => number;
}

const SIZE = 120;

/** On a circle, the first member at the upper left. */
function spotOf(index: number, count: number) {
  const angle = (2 * Math.PI * (index - 0.5)) / count - Math.PI / 2;
  const radius = SIZE / 2 - 15;
  return { x: SIZE / 2 + radius * Math.cos(angle), y: SIZE / 2 + radius * Math.sin(angle) };
}

function Drawing({
  map: { members, links },
  order,
}: {
  readonly map: RingMap;
  readonly order: readonly Member[];
}) {
  const spots = new Map(
    order.map(({ address }, index) => [address, spotOf(index, members.length)]),
  );
  return (
    <svg viewBox={`0 0 ${String(SIZE)} ${String(SIZE)}`} aria-hidden="true">
      {links.map(({ between, state }) => {
        const [from, to] = between.map((address) => spots.get(address));
        return <line class={state} x1={from?.x} y1={from?.y} x2={to?.x} y2={to?.y} />;
      })}
      {members.map(({ address, state, role }) => {
        const spot = spots.get(address);
        const { letter, colour } = signOf(members, address);
        return (
          <g class={`member ${colour} ${state}`}>
            <circle cx={spot?.x} cy={spot?.y} r={role === 'site' ? 13 : 10} />
            <text x={spot?.x} y={spot?.y} dy="0.35em">
              {letter}
            </text>
          </g>
        );
      })}
    </svg>
  );
}
