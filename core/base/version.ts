/** The version of the programs. */

/** Set by the build; undefined when the sources run without a build. */
declare const GEOBOOTH_VERSION: string | undefined;
declare const GEOBOOTH_COMMIT: string | null | undefined;

/** As in package.json; `unbuilt` when the sources run without a build. */
export const version: string = typeof GEOBOOTH_VERSION === 'string' ? GEOBOOTH_VERSION : 'unbuilt';

/** The commit of the build, followed by `-dirty` if it had uncommitted changes; null: unknown. */
export const commit: string | null = typeof GEOBOOTH_COMMIT === 'string' ? GEOBOOTH_COMMIT : null;

/** The output of `--version`. The commit comes last, because scripts read the other words by position. */
export const versionLine = (program: string, shownCommit: string | null): string =>
  `${program} ${version} (geobooth)${shownCommit === null ? '' : ` commit ${shownCommit}`}\n`;
