/**
 * Sets one percentage, and divides the rest among the others in their present ratio. The result adds up to 100.
 * @param {number[]} shares at least two
 * @param {number} index
 * @param {number} share a whole number from 0 to 100
 */
export function rebalance(shares, index, share) {
    const allZero = shares.every((value, i) => i === index || value === 0);
    const ratios = shares.map((value, i) => (i === index ? 0 : allZero ? 1 : value));
    let total = ratios.reduce((sum, ratio) => sum + ratio);
    let rest = 100 - share;
    return ratios.map((ratio, i) => {
        const part = ratio && Math.round((rest * ratio) / total);
        total -= ratio;
        rest -= part;
        return i === index ? share : part;
    });
}
