extension Array {
    /// The index of the first element that fails a test, by binary search. All that pass must come before it.
    @inlinable
    public func partitionPoint(where isBefore: (Element) -> Bool) -> Int {
        var (low, high): (Int, Int) = (0, count)
        while low < high {
            let middle: Int = (low + high) / 2
            if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
