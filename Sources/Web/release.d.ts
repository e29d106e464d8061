// The node generates release.js: see WebFile.swift.

/** The SHA-256 of each file of the client in base64url, by path. */
export const hashes: Record<string, string>;
