import RoostCore
import RoostEncryption
import Testing

/// Tests each layer with the published vectors.
@Suite struct LayerVectorTests {
    private let vectors: Vectors

    init() throws {
        vectors = try Vectors.all.get()
    }

    @Test func `the primitives give the published values`() throws {
        let vector = vectors.primitives
        let shared = try Primitives.agree(vector.x25519.secret.secret, vector.x25519.public.bytes)
        #expect(shared == vector.x25519.shared.secret)
        for refused in vector.x25519Refused {
            #expect(code { _ = try Primitives.agree(vector.x25519.secret.secret, refused.public.bytes) } == .zeroSecret)
            #expect(refused.reason == Refused.Code.zeroSecret.rawValue)
        }
        let signing = vector.ed25519
        #expect(try Primitives.signingPublic(signing.secret.secret) == signing.public.bytes)
        let signature = try Primitives.sign(signing.data.bytes, label: "Roost 1 entry", key: signing.secret.secret)
        #expect(signature == signing.signature.bytes)
        let kem = vector.mlkem768
        #expect(try Primitives.kemPublic(kem.seed.secret) == kem.public.bytes)
        #expect(try Primitives.decapsulate(kem.ciphertext.bytes, seed: kem.seed.secret) == kem.shared.secret)
        let wrong = flipped(kem.ciphertext.bytes, at: kem.wrongCiphertext.flippedByte)
        #expect(try Primitives.decapsulate(wrong, seed: kem.seed.secret) == kem.wrongCiphertext.shared.secret)
        let hkdf = vector.hkdf
        let derived = Primitives.hkdf(
            hkdf.secret.secret, salt: hkdf.salt.bytes, info: hkdf.info.bytes, length: hkdf.out.bytes.count)
        #expect(derived == hkdf.out.secret)
        let aes = vector.aesgcm
        #expect(Primitives.seal(aes.plain.bytes, key: aes.key.secret, aad: aes.aad.bytes) == aes.sealed.bytes)
        #expect(try Primitives.open(aes.sealed.bytes, key: aes.key.secret, aad: aes.aad.bytes) == aes.plain.bytes)
    }

    @Test func `an encapsulated secret opens with the private key`() throws {
        let kem = vectors.primitives.mlkem768
        let encapsulation = try Primitives.encapsulate(kem.public.bytes)
        #expect(try Primitives.decapsulate(encapsulation.ciphertext, seed: kem.seed.secret) == encapsulation.secret)
    }

    @Test func `device chains grow as published, and refuse the published forgeries`() throws {
        for vector in vectors.chains {
            var chain = DeviceChain(user: vector.user.user)
            #expect(chain.head == vector.start.bytes)
            #expect(chain.identity == nil)
            for step in vector.steps {
                let signer = try vectors.own(chain.user, step.signer)
                let entry =
                    step.op == 1
                    ? try chain.entry(adding: step.device, try vectors.own(chain.user, step.device).keys, by: signer)
                    : try chain.entry(removing: step.device, by: signer)
                #expect(entry == step.entry.bytes)
                try chain.append(step.entry.bytes)
                #expect(chain.head == step.headAfter.bytes)
                #expect(chain.devices.map(\.id) == step.devicesAfter)
                #expect(chain.identity == vector.identity.bytes)
            }
            let before = chain
            for refused in vector.refused ?? [] {
                #expect(
                    code { try chain.append(refused.entry.bytes) }?.rawValue == refused.reason, "\(refused.what)")
                #expect(chain == before)
            }
            if let next = vector.next { try chain.append(next.bytes) }
        }
    }

    @Test func `link tags and safety numbers are as published`() throws {
        let link = vectors.link
        let code = try LinkCode(typed: link.code)
        let party = try vectors.own(link.user.user, link.device).party
        #expect(code.request(from: party) == link.request.bytes)
        #expect(code.answer(to: link.head.bytes) == link.answer.bytes)
        let identities = vectors.safetyNumber.identities.map(\.bytes)
        #expect(SafetyNumber(identities[0], identities[1]).description == vectors.safetyNumber.number)
        #expect(SafetyNumber(identities[1], identities[0]).description == vectors.safetyNumber.number)
    }

    @Test func `prekeys are published as in the vectors`() throws {
        for vector in vectors.prekeys {
            let own = try vectors.own(vector.user.user, vector.device)
            #expect(try vectors.prekey(own).published == vector.prekey.bytes)
            #expect(try CheckedPrekey(vector.prekey.bytes, of: own.party).id == vector.id)
        }
    }

    /// Both sides of a published handshake.
    private func sides(_ vector: Vectors.Handshake) throws -> (first: Handshake, second: Handshake) {
        let first = try vectors.own(vector.from.user, vector.from.device)
        let second = try vectors.own(vector.to.user, vector.to.device)
        let prekey = try vectors.prekey(second)
        #expect(first.party.who == vectors.devices[0].who.bytes)
        var random = ScriptedRandomness([vector.ephemeralSecret, vector.m, vector.ratchetSecret])
        random.encapsulations = [
            Encapsulation(secret: vector.kemSecret.secret, ciphertext: Array(vector.opening.bytes[36...]))
        ]
        let begun = try Handshake(
            from: first, to: second.party, try CheckedPrekey(prekey.published, of: second.party), random: &random)
        let accepted = try Handshake(from: first.party, to: second, prekey, opening: vector.opening.bytes)
        return (begun, accepted)
    }

    @Test func `handshakes give the published session keys`() throws {
        for vector in vectors.handshakes {
            let (begun, accepted) = try sides(vector)
            #expect(begun.opening == vector.opening.bytes)
            #expect(begun.session == accepted.session)
            #expect(begun.session.description == vector.sessionId.bytes.map { hexadecimal($0) }.joined())
            #expect(begun.ratchet.root == vector.rootAfterFirstStep.secret)
            #expect(begun.ratchet.sendChain == vector.firstChainKey.secret)
            #expect(Ratchet.chainStep(vector.firstChainKey.secret).key == vector.firstMessageKey.secret)
            #expect(accepted.ratchet.root == vector.sessionKey.secret)
        }
    }

    @Test func `the ratchet gives the published keys, with messages late and lost`() throws {
        let (begun, accepted) = try sides(vectors.handshakes[0])
        var ratchets = ["alice": begun.ratchet, "bob": accepted.ratchet]
        for step in vectors.ratchet {
            var ratchet = try #require(ratchets[step.side])
            if step.does == "sends" {
                var random = ScriptedRandomness([step.newRatchetSecret].compactMap(\.self))
                let (header, key) = try ratchet.next(random: &random)
                #expect(header.bytes == step.header.bytes)
                #expect(key == step.messageKey.secret)
                #expect(random.values.isEmpty)
            } else {
                #expect(try ratchet.key(for: RatchetHeader(step.header.bytes)) == step.messageKey.secret)
            }
            #expect(ratchet.root == step.rootAfter.secret)
            #expect(ratchet.skippedCount == step.skippedAfter)
            ratchets[step.side] = ratchet
        }
    }
}
