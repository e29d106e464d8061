// The modules of Node that this folder uses.
declare module "node:buffer";
declare module "node:crypto";
declare module "node:fs";
declare module "node:path";
declare module "node:sqlite";
