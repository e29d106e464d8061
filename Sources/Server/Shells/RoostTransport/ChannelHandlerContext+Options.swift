import NIOCore

/// Only a closed channel refuses these options.
extension ChannelHandlerContext {
    /// Written bytes that the kernel has not taken yet; `nil` if the channel is closed.
    var bufferedBytes: Int? {
        do {
            return try channel.syncOptions?.getOption(.bufferedWritableBytes) ?? 0
        } catch {
            return nil
        }
    }

    func set<Option: ChannelOption>(_ option: Option, to value: Option.Value) {
        do {
            try channel.syncOptions?.setOption(option, value: value)
        } catch {
            close(promise: nil)
        }
    }
}
