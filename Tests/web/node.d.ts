// The modules of Node that the tests use. They are few, so no package has to describe them.
declare module "node:assert/strict";
declare module "node:buffer";
declare module "node:child_process";
declare module "node:crypto";
declare module "node:fs";
declare module "node:fs/promises";
declare module "node:http";
declare module "node:module";
declare module "node:net";
declare module "node:os";
declare module "node:path";
declare module "node:url";
declare const process: any;
