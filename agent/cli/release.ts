import manifest from '../../package.json' with { type: 'json' };

/** The versions of this CLI and of its Node.js runtime. */
export const release = { version: manifest.version, node: process.versions.node } as const;
