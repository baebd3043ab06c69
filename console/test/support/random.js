/** Returns a function that draws an integer from 0 to `bound` - 1. STORE_SEED selects another sequence. */
export function seededRandom(seed = Number(process.env.STORE_SEED ?? 1)) {
    let state = seed;
    return (bound) => {
        // A linear congruential generator. Only its high bits are used, because the low ones have short periods.
        state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
        return Math.floor((state / 2 ** 32) * bound);
    };
}
