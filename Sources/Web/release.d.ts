/** The SHA-256 of each file in base64url, by path. The node appends this constant to worker.js: see WebFile.swift. */
declare const hashes: Record<string, string>;
