package io.odradek;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits with a limit. An interrupt becomes an OdradekException, and stays set. */
final class Waits {
    private Waits() {}

    /** False if the condition has not come true in time. */
    static boolean until(Duration timeout, long pauseMs, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            while (!condition.getAsBoolean()) {
                if (System.nanoTime() - deadline > 0) return false;
                Thread.sleep(pauseMs);
            }
            return true;
        } catch (InterruptedException interrupt) {
            throw interrupted(interrupt);
        }
    }

    static boolean forEnd(Process process, Duration timeout) {
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupt) {
            throw interrupted(interrupt);
        }
    }

    static OdradekException interrupted(InterruptedException interrupt) {
        Thread.currentThread().interrupt();
        return new OdradekException("interrupted while waiting for the broker", interrupt);
    }
}
