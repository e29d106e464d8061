import Glibc
import NIOCore
import RoostCore

/// A classic BPF program that drops TCP connection requests from some addresses and passes all other packets.
///
/// Source: <https://docs.kernel.org/networking/filter.html>.
struct SocketFilter {
    /// `struct sock_filter`.
    private struct Instruction {
        let code: UInt16
        var skipIfTrue: UInt8 = 0
        var skipIfFalse: UInt8 = 0
        let operand: UInt32

        static let pass = Instruction(code: 0x06, operand: .max)
        static let drop = Instruction(code: 0x06, operand: 0)
        static func loadByte(_ offset: UInt32) -> Self { Self(code: 0x30, operand: offset) }
        static func loadWord(_ offset: UInt32) -> Self { Self(code: 0x20, operand: offset) }
        static func and(_ mask: UInt32) -> Self { Self(code: 0x54, operand: mask) }
        static func skip(_ count: Int) -> Self { Self(code: 0x05, operand: UInt32(count)) }
        static func skip(_ count: UInt8, if value: UInt32) -> Self {
            Self(code: 0x15, skipIfTrue: count, operand: value)
        }
        static func skip(_ count: UInt8, unless value: UInt32) -> Self {
            Self(code: 0x15, skipIfFalse: count, operand: value)
        }
    }

    /// `struct sock_fprog`.
    private struct Program: Sendable {
        let count: UInt16
        let address: UInt
    }

    /// Keeps two programs, the old and the new, within the 20 KiB that older kernels allow for a socket's options.
    static let addressesMax = 64
    /// `SKF_NET_OFF`: offsets from here on are in the IP header. Offsets from 0 on are in the TCP header.
    private static let ipHeader = UInt32(bitPattern: -0x10_0000)
    private static let tcpFlags: UInt32 = 13
    private static let (syn, ack): (UInt32, UInt32) = (0x02, 0x10)

    private let instructions: [Instruction]

    /// Creates a filter against IPv4 addresses and IPv6 /64 networks.
    init(refusing addresses: Set<IPAddress>) {
        var ipv4: [Instruction] = [.loadWord(Self.ipHeader + 12)]
        var ipv6: [Instruction] = []
        for address in addresses {
            if let source = address.ipv4 {
                ipv4 += [.skip(1, unless: source), .drop]
            } else {
                ipv6 += [.loadWord(Self.ipHeader + 8), .skip(3, unless: UInt32(address.high >> 32))]
                ipv6 += [.loadWord(Self.ipHeader + 12), .skip(1, unless: UInt32(address.high & 0xFFFF_FFFF)), .drop]
            }
        }
        ipv4.append(.pass)
        ipv6.append(.pass)
        // Accepted sockets inherit the filter for good, so it must pass everything but a SYN.
        let onlySYN: [Instruction] = [
            .loadByte(Self.tcpFlags), .and(Self.syn | Self.ack), .skip(1, if: Self.syn), .pass,
        ]
        let byVersion: [Instruction] = [.loadByte(Self.ipHeader), .and(0xF0), .skip(1, if: 0x40), .skip(ipv4.count)]
        instructions = onlySYN + byVersion + ipv4 + ipv6
    }

    /// Replaces the filter of a socket. Call it on the socket's loop, where NIO sets the option before it returns.
    func attach(to socket: any SocketOptionProvider) -> EventLoopFuture<Void> {
        socket.eventLoop.preconditionInEventLoop()
        return instructions.withUnsafeBufferPointer { buffer in
            let program = Program(count: UInt16(buffer.count), address: UInt(bitPattern: buffer.baseAddress))
            return socket.unsafeSetSocketOption(level: .socket, name: .init(rawValue: SO_ATTACH_FILTER), value: program)
        }
    }

    /// Removes the filter of a socket, if it has one.
    static func detach(from socket: any SocketOptionProvider) {
        _ = socket.unsafeSetSocketOption(level: .socket, name: .init(rawValue: SO_DETACH_FILTER), value: CInt(0))
    }
}
