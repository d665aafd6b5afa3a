/** The build injects these into every file with JSX. Calls of `h` are much shorter than those of the automatic runtime. */
export { Fragment, h } from 'preact';
