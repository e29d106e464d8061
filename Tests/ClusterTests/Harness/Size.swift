import RoostTestSize

/// The size of something in this run.
func size<Value>(_ short: Value, long: Value) -> Value {
    TestSize.isLong ? long : short
}
