package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.takeover.Check.Result;
import io.fluxkeeper.server.takeover.Check.Topic;
import io.fluxkeeper.server.takeover.Report.Fit;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.takeover.Report.Purpose;
import io.fluxkeeper.server.takeover.Report.Verdict;
import io.fluxkeeper.server.takeover.ServerState.Mode;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Judges the running ZooKeeper ensemble by the reports of all peers. */
final class EnsembleChecks {
    private final Report own;
    private final List<Report> all;

    /** The voters that serve in one epoch, if they are a majority with a leader; otherwise empty. */
    private final List<Report> quorum;

    EnsembleChecks(Report own, List<Report> all) {
        this.own = own;
        this.all = all;
        List<Report> voters = where(report -> report.epoch() != Report.NO_VOTE);
        this.quorum = voters.stream()
                .filter(report -> report.knowsFiles() && report.server().mode().mayServe())
                .collect(Collectors.groupingBy(Report::epoch))
                .values()
                .stream()
                .filter(group -> 2 * group.size() > voters.size())
                .filter(group ->
                        group.stream().anyMatch(report -> report.server().mode() != Mode.FOLLOWER))
                .findAny()
                .orElse(List.of());
    }

    /** Returns {@link ServingQuorum#NONE} if there is none now. */
    ServingQuorum servingQuorum() {
        if (quorum.isEmpty()) {
            return ServingQuorum.NONE;
        }
        Report slowest = Collections.min(quorum, Report.ELECTION);
        return new ServingQuorum(
                Set.copyOf(ids(quorum)),
                serving().stream().anyMatch(ServerState::hasOpenExists),
                slowest.epoch(),
                slowest.zxid());
    }

    /** The servers that may have clients, observers included. */
    List<ServerState> serving() {
        return all.stream()
                .map(Report::server)
                .filter(server -> server.mode().mayServe())
                .toList();
    }

    /** Whether every peer has checked its files, and ZooKeeper serves. Only then do the reports show its whole load. */
    boolean showsLoad() {
        return !quorum.isEmpty() && all.stream().allMatch(EnsembleChecks::hasGoodFiles);
    }

    private static boolean hasGoodFiles(Report report) {
        return report.phase() == Phase.RUNNING || report.phase() == Phase.STOPPED;
    }

    /** Whether waiting can still complete the reports. */
    boolean isPending() {
        return !in(Phase.BUSY).isEmpty() || (showsLoad() && !having(Fit.PENDING).isEmpty());
    }

    /** The checks of the whole ensemble. Their details name no znode. */
    List<Check> checks() {
        return List.of(quorum(), epochs(), peers());
    }

    /** The check that best explains why the peers are not ready. */
    Optional<Check> problem() {
        return checks().stream().filter(Check::blocks).max(Comparator.comparing(Check::result));
    }

    /**
     * Judges the checks while ZooKeeper serves. There is no verdict without a quorum, which the operator's stop also ends, or while
     * a peer restarts, since a take-over must survive that. A check that cannot be made changes no verdict either: it keeps the
     * peers from becoming ready, but a server that is being stopped cannot answer it.
     */
    Verdict verdictOr(Verdict last) {
        if (all.stream()
                .anyMatch(report -> report.phase() == Phase.NOT_READY
                        && report.server().mode().mayServe())) {
            return Verdict.CALLED_OFF;
        }
        if (!showsLoad() || isPending()) {
            return last;
        }
        return problem()
                .map(check -> check.failed() ? Verdict.CALLED_OFF : last)
                .orElse(Verdict.READY);
    }

    private Check peers() {
        boolean dryRun = own.findings().purpose() != Purpose.TAKE_OVER;
        List<PeerId> inDryRun = ids(where(report -> report.findings().purpose() != Purpose.TAKE_OVER));
        String problem;
        if (!in(Phase.UNREACHABLE).isEmpty()) {
            problem = "peers " + in(Phase.UNREACHABLE) + " are unreachable; start them with --take-over"
                    + (dryRun ? " and --dry-run" : "");
        } else if (!in(Phase.NOT_READY).isEmpty()) {
            problem = "see the logs of peers " + in(Phase.NOT_READY);
        } else if (!dryRun && !inDryRun.isEmpty()) {
            problem = "peers " + inDryRun + " run with --dry-run; start them without it";
        } else if (!having(Fit.TOO_SMALL).isEmpty()) {
            problem = "peers " + having(Fit.TOO_SMALL) + " cannot hold ZooKeeper's clients; their logs name the remedy";
        } else if (isPending()) {
            problem = "the peers are checking ZooKeeper's files";
        } else if (dryRun && !all.stream().allMatch(EnsembleChecks::hasGoodFiles)) {
            problem = "a take-over has begun on other peers";
        } else if (!having(Fit.UNKNOWN).isEmpty()) {
            return new Check(
                    Topic.PEERS,
                    Result.UNKNOWN,
                    "peers " + having(Fit.UNKNOWN) + " cannot make every check; their logs name the remedy");
        } else {
            return new Check(Topic.PEERS, Result.PASS, "peers " + ids(all) + " follow their servers");
        }
        return new Check(Topic.PEERS, Result.FAIL, problem);
    }

    private Check quorum() {
        if (quorum.isEmpty() && !unchecked().isEmpty()) {
            return new Check(Topic.QUORUM, Result.UNKNOWN, describeUnchecked());
        }
        if (quorum.isEmpty()) {
            String modes = all.stream()
                    .map(report -> report.peer() + " "
                            + Check.label(report.server().mode()).replace('_', ' '))
                    .collect(Collectors.joining(", "));
            return new Check(
                    Topic.QUORUM,
                    Result.FAIL,
                    "ZooKeeper has no quorum (servers: " + modes + "); start or repair its servers");
        }
        List<PeerId> unknown = ids(where(report -> report.server().mode() == Mode.UNKNOWN));
        return unknown.isEmpty()
                ? new Check(
                        Topic.QUORUM,
                        Result.PASS,
                        "servers " + ids(quorum) + " serve in epoch "
                                + quorum.get(0).epoch())
                : new Check(
                        Topic.QUORUM,
                        Result.UNKNOWN,
                        "servers " + unknown + " run, but close the connection instead of answering srvr;"
                                + " maxClientCnxns and maxCnxns must leave the peer two connections, and a secure port"
                                + " must accept its tls.certificate as a client certificate");
    }

    /** ZooKeeper itself would elect such a server, and so lose writes, if it restarted during the move. */
    private Check epochs() {
        if (!unchecked().isEmpty()) {
            return new Check(Topic.EPOCHS, Result.UNKNOWN, describeUnchecked());
        }
        if (quorum.isEmpty()) {
            return new Check(Topic.EPOCHS, Result.UNKNOWN, "not checked, because ZooKeeper has no quorum");
        }
        Report newest = Collections.max(quorum, Report.ELECTION);
        // A server that has just left this epoch can be ahead of the others' last reports.
        List<PeerId> ahead = ids(where(report -> !quorum.contains(report)
                && (report.epoch() > newest.epoch()
                        || (report.epoch() == newest.epoch()
                                && report.zxid() > newest.zxid()
                                && !report.server().served()))));
        return ahead.isEmpty()
                ? new Check(Topic.EPOCHS, Result.PASS, "no server is ahead of the serving ones")
                : new Check(
                        Topic.EPOCHS,
                        Result.FAIL,
                        "servers " + ahead + " do not serve, but have a later epoch or zxid than the serving ones"
                                + " (epoch " + newest.epoch()
                                + "), so their data is from another ensemble; stop them, move their version-2"
                                + " directories away, and start them again");
    }

    private List<PeerId> unchecked() {
        return ids(where(report -> !report.knowsFiles()));
    }

    private String describeUnchecked() {
        return "not checked, because peers " + unchecked() + " have not checked their servers";
    }

    Check version() {
        List<String> versions =
                serving().stream().map(ServerState::version).distinct().sorted().toList();
        if (serving().stream().anyMatch(ServerState::hasOpenExists)) {
            return new Check(
                    Topic.VERSION,
                    Result.PASS,
                    "ZooKeeper " + versions + ": exists and watch events will still need no permission");
        }
        return versions.isEmpty() || versions.contains(ServerState.NO_VERSION)
                ? new Check(
                        Topic.VERSION,
                        Result.UNKNOWN,
                        "a server does not name its version in answer to srvr; upgrade it, or use import-zookeeper instead")
                : new Check(Topic.VERSION, Result.PASS, "ZooKeeper " + versions);
    }

    List<PeerId> in(Phase phase) {
        return ids(where(report -> report.phase() == phase));
    }

    private List<PeerId> having(Fit fit) {
        return ids(where(report -> report.findings().fit() == fit));
    }

    private List<Report> where(Predicate<Report> condition) {
        return all.stream().filter(condition).toList();
    }

    private static List<PeerId> ids(List<Report> reports) {
        return reports.stream().map(Report::peer).toList();
    }
}
