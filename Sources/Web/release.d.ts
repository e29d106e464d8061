/** The paths of the client's files, and the SHA-256 of their SHA-256s in this order, all in base64url. */
type Release = { paths: string[], hash: string };

/** The node appends this constant to worker.js: see WebFile.swift. */
declare const release: Release;
