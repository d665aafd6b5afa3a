/** As much of XPath as geobooth asks Pacemaker's tools: paths with conditions on attributes, and unions of them. */

/** An element that can be changed in place. */
export interface CibNode {
  readonly name: string;
  readonly attributes: Map<string, string>;
  children: CibNode[];
}

type Test = (node: CibNode, root: CibNode) => boolean;
interface Step {
  readonly isDeep: boolean;
  readonly name: string;
  readonly tests: readonly Test[];
}

const known = new Map<string, readonly (readonly Step[])[]>();

/** The elements that the expression selects, in the order of the document. */
export function select(root: CibNode, expression: string): readonly CibNode[] {
  let paths = known.get(expression);
  if (paths === undefined) {
    paths = expression.split('|').map((path) => readPath({ text: path, at: 0 }));
    known.set(expression, paths);
  }
  const found = new Set(paths.flatMap((path) => follow(root, path)));
  return paths.length === 1 ? [...found] : inOrder(root).filter((node) => found.has(node));
}

const inOrder = (node: CibNode): CibNode[] => [node, ...node.children.flatMap(inOrder)];

const follow = (root: CibNode, path: readonly Step[]): readonly CibNode[] =>
  path.reduce<readonly CibNode[]>(
    (nodes, { isDeep, name, tests }) =>
      nodes
        .flatMap(({ children }) => (isDeep ? children.flatMap(inOrder) : children))
        .filter((node) => node.name === name && tests.every((test) => test(node, root))),
    [{ name: '', attributes: new Map(), children: [root] }],
  );

interface Reader {
  readonly text: string;
  at: number;
}

/** Takes the text if it matches from here on. */
function take(reader: Reader, pattern: RegExp): RegExpExecArray | null {
  const found = new RegExp(pattern, 'y');
  found.lastIndex = reader.at;
  const match = found.exec(reader.text);
  if (match !== null) reader.at = found.lastIndex;
  return match;
}

function expect(reader: Reader, pattern: RegExp): RegExpExecArray {
  const match = take(reader, pattern);
  if (match === null) throw new Error(`not understood: ${reader.text.slice(reader.at)}`);
  return match;
}

function readPath(reader: Reader): readonly Step[] {
  const steps: Step[] = [];
  for (
    let step = take(reader, /(\/\/?)(\w+)/);
    step !== null;
    step = take(reader, /(\/\/?)(\w+)/)
  ) {
    const tests: Test[] = [];
    while (take(reader, /\[/) !== null) {
      do tests.push(readTest(reader));
      while (take(reader, / and /) !== null);
      expect(reader, /\]/);
    }
    steps.push({ isDeep: step[1] === '//', name: step[2] ?? '', tests });
  }
  return steps;
}

/** Alternatives stand in brackets. */
function readTest(reader: Reader): Test {
  if (take(reader, /\(/) !== null) {
    const tests: Test[] = [];
    do tests.push(readTest(reader));
    while (take(reader, / or /) !== null);
    expect(reader, /\)/);
    return (node, root) => tests.some((test) => test(node, root));
  }
  if (take(reader, /true\(\)/) !== null) return () => true;
  if (take(reader, /not\(/) !== null) {
    const test = readTest(reader);
    expect(reader, /\)/);
    return (node, root) => !test(node, root);
  }
  const start = take(reader, /starts-with\(@([\w-]+),'([^']*)'\)/);
  if (start !== null) {
    const [, name = '', value = ''] = start;
    return ({ attributes }) => attributes.get(name)?.startsWith(value) === true;
  }
  const own = take(reader, /@([\w-]+)(?:='([^']*)')?/);
  if (own === null) {
    const path = readPath(reader);
    return (_, root) => follow(root, path).length > 0;
  }
  const [, name = '', value] = own;
  return ({ attributes }) =>
    value === undefined ? attributes.has(name) : attributes.get(name) === value;
}
