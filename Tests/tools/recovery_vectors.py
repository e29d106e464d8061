"""Prints Tests/Vectors/recovery.json. It shares no code with the clients. ML-KEM makes the head differ each time."""

import argparse
import hashlib
import json

from harness import packages

argparse.ArgumentParser("./Tests/tool recovery-vectors", description=__doc__).parse_args()
names = ["hashes", "kdf.hkdf", "ciphers.aead", "asymmetric.ed25519", "asymmetric.x25519", "asymmetric.mlkem"]
hashes, kdf, aead, ed25519, x25519, mlkem = packages.modules(
    "crypto", *(f"cryptography.hazmat.primitives.{name}" for name in names))
signing, agreeing = ed25519.Ed25519PrivateKey.from_private_bytes, x25519.X25519PrivateKey.from_private_bytes


def text(value):
    return bytes([len(value)]) + value.encode()


def sha256(data):
    return hashlib.sha256(data).digest()


def hkdf(secret, salt, info, length):
    return kdf.HKDF(hashes.SHA256(), length, salt, info).derive(secret)


def public(*keys):
    return b"".join(key.public_key().public_bytes_raw() for key in keys)


def signed(key, label, data):
    return data + key.sign(text(label) + data)


user, writer, writer_key = "alice", (7).to_bytes(8), signing(b"\1" * 32)
start = sha256(text("Roost 1 chain") + text(user))
first = signed(writer_key, "Roost 1 entry", start + b"\1" + writer + public(writer_key, agreeing(b"\2" * 32)) + writer)

code = "ROOSTBIRD234567ACEFGHJKLMNPQ"
code += "".join("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"[byte & 31] for byte in sha256(code.encode())[:4])
a = hkdf(code.encode(), text(user), text("Roost 1 recovery"), 36)
b = hkdf(code.encode(), sha256(first), text("Roost 1 recovery keys"), 128)
device, s = b"code" + a[32:], signing(bytes([a[0] | 1]) + a[1:32])
d, p, k = agreeing(b[:32]), agreeing(b[32:64]), mlkem.MLKEM768PrivateKey.from_seed_bytes(b[64:])
second = signed(writer_key, "Roost 1 entry", sha256(first) + b"\1" + device + public(s, d) + writer)

plain = '{"savedAtMs":1700000000000,"parts":[],"contents":[],"accepted":["bob"],"apps":{}}'
e, (secret, ciphertext) = agreeing(b"\3" * 32), k.public_key().encapsulate()
opening = b"\1" + public(e) + ciphertext
key = hkdf(e.exchange(p.public_key()) + secret, b"", text("Roost 1 backup") + text(user) + writer, 32)
challenge, password = bytes(range(32)), "grüne Hühner"
print(json.dumps({
    "user": user, "code": code, "id": str(int.from_bytes(device)), "chain": [first, second],
    "typed": [code.lower(), f"\ufeff“{code[:16]} – {code[16:]}”\r\n", code.translate(str.maketrans("OIB", "018"))],
    "mistyped": ["", code[:-1], f"{code}A", f"A{code[1:]}", code[1] + code[0] + code[2:]],
    "prekey": signed(s, "Roost 1 prekey", text(user) + device + (1).to_bytes(4) + public(p, k))[-1284:],
    "challenge": challenge, "password": password,
    "signature": s.sign(text("Roost 1 password") + challenge + password.encode()),
    "writer": 7, "json": plain, "headKey": key,
    "head": signed(writer_key, "Roost 1 backup",
        opening + aead.AESGCM(key).encrypt(bytes(12), plain.encode(), opening)),
}, default=bytes.hex, indent=1))
