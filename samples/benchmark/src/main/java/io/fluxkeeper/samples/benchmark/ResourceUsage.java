package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Reads the CPU, memory and disk usage of processes, where the operating system reports it. */
final class ResourceUsage {
    private static final String PEAK = "VmHWM:";

    private ResourceUsage() {}

    /** The total CPU time of the processes since they started, in microseconds; negative if unknown. */
    static long cpuMicros(List<ProcessHandle> processes) {
        long sum = 0;
        for (ProcessHandle process : processes) {
            Optional<Duration> used = process.info().totalCpuDuration();
            if (used.isEmpty()) {
                return -1;
            }
            sum += used.get().toNanos() / 1_000;
        }
        return processes.isEmpty() ? -1 : sum;
    }

    /**
     * Returns the CPU time of the JIT compiler threads in microseconds, or a negative value if it is unknown, as
     * outside Linux. This time is part of {@link #cpuMicros}. It is also reported separately, because compilation
     * continues for minutes, and longer on a busy machine.
     */
    static long compilerMicros(List<ProcessHandle> processes) {
        long sum = 0;
        for (ProcessHandle process : processes) {
            Path threads = Path.of("/proc", Long.toString(process.pid()), "task");
            try (Stream<Path> each = Files.list(threads)) {
                for (Path thread : each.toList()) {
                    sum += compilerNanos(thread) / 1_000;
                }
            } catch (IOException notLinux) {
                return -1;
            }
        }
        return sum;
    }

    private static long compilerNanos(Path thread) throws IOException {
        try {
            return Files.readString(thread.resolve("comm")).contains("CompilerThre")
                    ? Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ", -1)[0])
                    : 0;
        } catch (NoSuchFileException ended) {
            return 0;
        }
    }

    /** The peak resident memory of the process in MiB; negative if unknown, for example outside Linux. */
    static long peakMegabytes(long pid) {
        try {
            return peakMegabytes(Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")));
        } catch (IOException notLinux) {
            return -1;
        }
    }

    /**
     * Parses the peak resident memory in MiB. Returns -1 if it is not listed.
     *
     * @param status the lines of {@code /proc/PID/status}, which gives sizes in kB
     */
    static long peakMegabytes(List<String> status) {
        return Math.floorDiv(field(status, PEAK), 1_024);
    }

    /** The current resident memory of the process in MiB; negative if unknown. */
    static long residentMegabytes(ProcessHandle process) {
        return Math.floorDiv(field(process, "status", "VmRSS:"), 1_024);
    }

    /** The bytes of page cache that the processes have made dirty; negative if unknown. See also {@link DiskCounter}. */
    static long writtenBytes(List<ProcessHandle> processes) {
        return ioBytes(processes, "write_bytes:");
    }

    /** The bytes that the processes have passed to write calls, also on sockets; negative if unknown. */
    static long writeCallBytes(List<ProcessHandle> processes) {
        return ioBytes(processes, "wchar:");
    }

    private static long ioBytes(List<ProcessHandle> processes, String name) {
        long[] each = processes.stream()
                .mapToLong(process -> field(process, "io", name))
                .toArray();
        return LongStream.of(each).anyMatch(bytes -> bytes < 0)
                ? -1
                : LongStream.of(each).sum();
    }

    private static long field(ProcessHandle process, String file, String name) {
        try {
            return field(Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), file)), name);
        } catch (IOException notLinux) {
            return -1;
        }
    }

    private static long field(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).replace("kB", "").strip())
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(-1);
    }
}
