import RoostConnection

extension History {
    func fileExchange() throws -> FileExchange {
        try value(FileExchange.self, named: "files") ?? FileExchange()
    }

    func setFileExchange(_ exchange: FileExchange) throws {
        try setValue(exchange, named: "files")
    }

    /// What this device needs to upload the file of a message again.
    func upload(of message: RoostClient.Message.ID) throws -> FileUpload? {
        try value(FileUpload.self, named: "upload \(message)")
    }

    func setUpload(_ upload: FileUpload?, of message: RoostClient.Message.ID) throws {
        try setValue(upload, named: "upload \(message)")
    }
}
