package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Puts each server into a zone of its own, and counts the message delays that operations take. */
@Command(
        name = "zones",
        sortOptions = false,
        usageHelpAutoWidth = true,
        showDefaultValues = true,
        description = "Delays all messages between three servers, and prints latencies as multiples of that delay.")
public final class Zones extends Experiment {
    private static final String HEAP = "512m";

    @Option(
            names = "--against",
            split = ",",
            paramLabel = "WHAT",
            description = "Also measure zookeeper, or the Fluxkeeper build in a directory.")
    private List<String> against = List.of();

    @Option(names = "--delay-millis", paramLabel = "N", description = "The delay between two zones, one way.")
    private int delayMillis = 20;

    @Option(names = "--samples", paramLabel = "N", description = "How often to time each operation, for the median.")
    private int samples = 30;

    @Option(names = "--consensus", paramLabel = "NAME", description = "zab or multi-paxos.")
    private String consensus = "zab";

    Zones() {}

    public static void main(String[] args) {
        new Zones().runAndExit(args);
    }

    @Override
    void check() {
        requireRange("--delay-millis", delayMillis, 1, 150);
        requireRange("--samples", samples, 1, 10_000);
        requireServers(HEAP, consensus);
        if (against.contains("etcd") || against.contains("secret")) {
            throw new IllegalArgumentException("--against must be zookeeper or the directory of a Fluxkeeper build");
        }
    }

    @Override
    void measure(PrintStream out) throws IOException, InterruptedException {
        try (ProcessGroup group = new ProcessGroup("fluxkeeper-installations")) {
            List<ServiceSpec> services = new Competitors(HEAP, consensus, group).resolve(against);
            List<List<String>> columns = new ArrayList<>();
            for (ServiceSpec service : services) {
                out.printf(Locale.ROOT, "%s, with %d ms between zones ...%n", service.name(), delayMillis);
                columns.add(launch(service));
            }
            String header = services.stream()
                    .map(ServiceSpec::name)
                    .collect(Collectors.joining(" | ", "| one-way delays | ", " |"));
            ComparisonTable.withRuler(header).forEach(out::println);
            for (int row = 0; row < ZoneLoad.FIGURES.size(); row++) {
                StringBuilder line = new StringBuilder("| " + ZoneLoad.FIGURES.get(row));
                for (List<String> column : columns) {
                    line.append(" | ").append(column.get(row));
                }
                out.println(line + " |");
            }
        }
    }

    private List<String> launch(ServiceSpec service) throws IOException, InterruptedException {
        try (DelayProxies proxies = new DelayProxies(Duration.ofMillis(delayMillis));
                ProcessGroup group = new ProcessGroup("fluxkeeper-zones");
                LoadChild load = LoadChild.start(service, HEAP, ZoneLoad.class)) {
            List<String> addresses =
                    service.ensemble().start(group, proxies::to).addresses();
            String figures = load.send(String.join(",", addresses) + " " + delayMillis + " " + samples);
            return List.of(figures.split(ZoneLoad.SEPARATOR, -1));
        }
    }
}
