import Foundation

/// `Tests/run --long` sets `ROOST_LONG`, and then tests run at their full size.
let isLongRun = ProcessInfo.processInfo.environment["ROOST_LONG"] != nil

/// The size of something in this run.
func size<Value>(_ short: Value, long: Value) -> Value {
    isLongRun ? long : short
}
