package io.fluxkeeper.core.consensus.transcript;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.PeerMessage.Lane;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands of a transcript.
 *
 * <pre>
 *  ensemble 3 name=value     creates a stopped ensemble that is not bootstrapped; must come first
 *  start                     starts and connects all peers
 *  settle                    delivers in-flight messages and syncs the disks that are not held
 *  tick 5                    advances time on all peers, settling after each tick
 *  pass 1 5                  advances time on peer 1 only, and delivers nothing
 *  until serving             ticks until all running peers serve
 *  until 2 leads             ticks until peer 2 is an established leader
 *  propose 3 text            peer 3 proposes; no message is delivered yet
 *  read 3 7                  peer 3 requests a read index, with request number 7
 *  deliver 3&gt;1 2 [live]      delivers two messages from 3 to 1, on the log lane unless live is given
 *  lose 3&gt;1 2 [live]         drops two messages from 3 to 1
 *  hold 1, release 1         suspends or resumes automatic syncs of disk 1
 *  persist 1                 makes the oldest pending batch of peer 1 durable
 *  hold-state 1, fetch 1     peer 1 fetches a snapshot only on the fetch command
 *  release-state 1           peer 1 fetches snapshots automatically again
 *  checkpoint 1              peer 1 writes a checkpoint and trims its journal
 *  cut 1 2, heal 1 2         cuts or restores the link of that pair; in-flight messages are lost
 *  break 1 2                 like cut, but the next tick reconnects
 *  isolate 1, heal           cuts all links of peer 1; restores all links
 *  deaf 3                    silently drops all messages to peer 3
 *  crash 1, restart 1        kills or restarts the process; unsynced data is lost
 *  wipe 1                    empties the disk of a stopped peer
 *  forget 1                  a stopped peer loses what it knows of the other peers' starts
 *  hand-over 1               asks peer 1 to transfer its leadership
 *  show live, hide live      shows or hides the messages of the live lane
 *  state                     prints the status of every peer
 *  quietly COMMAND           runs the command without output
 * </pre>
 */
final class TranscriptPlayer {
    private final TranscriptAdapter stage;
    private final TranscriptPrinter printer;
    private @Nullable BroadcastCluster cluster;

    TranscriptPlayer(TranscriptAdapter stage) {
        this.stage = stage;
        printer = new TranscriptPrinter(stage);
    }

    /** @return the command's output lines */
    List<String> play(String command) {
        boolean quietly = command.startsWith("quietly ");
        String[] words = (quietly ? command.substring("quietly ".length()) : command).split(" ");
        try {
            perform(words);
        } catch (RuntimeException e) {
            throw new IllegalStateException("at '" + command + "': " + e.getMessage(), e);
        }
        List<String> lines = printer.take();
        return quietly ? List.of() : lines;
    }

    private void perform(String[] words) {
        String name = words[0];
        if (name.equals("ensemble")) {
            begin(words);
        } else if (name.equals("show") || name.equals("hide")) {
            printer.showLive = name.equals("show");
        } else if (!(time(name, words) || peers(name, words) || links(name, words))
                && !stage.command(cluster(), name, words)) {
            throw new IllegalArgumentException("no such command");
        }
    }

    private BroadcastCluster cluster() {
        if (cluster == null) {
            throw new IllegalStateException("a transcript begins with 'ensemble'");
        }
        return cluster;
    }

    private void begin(String[] words) {
        Map<String, String> options = new TreeMap<>();
        Arrays.stream(words).skip(2).map(word -> word.split("=")).forEach(pair -> options.put(pair[0], pair[1]));
        cluster = stage.ensemble(Integer.parseInt(words[1]), options);
        cluster.observer = printer;
    }

    private boolean time(String name, String[] words) {
        switch (name) {
            case "settle" -> cluster().settle();
            case "tick" -> cluster().ticks(Integer.parseInt(words[1]));
            case "pass" -> {
                for (int i = 0; i < Integer.parseInt(words[2]); i++) {
                    host(words[1]).handle(new Input.Tick());
                }
            }
            case "until" -> until(words);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void until(String[] words) {
        if (words[1].equals("serving")) {
            cluster()
                    .runUntil(
                            "all serve",
                            () -> cluster().hosts().stream().allMatch(host -> !host.isUp() || host.isServing()));
        } else {
            BroadcastHost host = host(words[1]);
            cluster()
                    .runUntil(
                            "peer " + words[1] + " leads",
                            () -> host.isUp() && host.isServing() && host.role() == Role.LEADING);
        }
    }

    private boolean peers(String name, String[] words) {
        switch (name) {
            case "start" -> cluster().startAll();
            case "propose" -> {
                if (host(words[1]).propose(words[2]) == null) {
                    printer.say(host(words[1]).id() + " refuses");
                }
            }
            case "read" -> host(words[1]).requestReadIndex(Long.parseLong(words[2]));
            case "hold" -> host(words[1]).diskHeld = true;
            case "release" -> host(words[1]).diskHeld = false;
            case "persist" -> {
                if (!host(words[1]).persistOneEvenIfHeld()) {
                    printer.say("nothing waits for the disk");
                }
            }
            case "hold-state" -> host(words[1]).fetchHeld = true;
            case "release-state" -> host(words[1]).fetchHeld = false;
            case "fetch" -> host(words[1]).fetchOne();
            case "checkpoint" -> host(words[1]).checkpoint();
            case "crash" -> cluster().crash(host(words[1]));
            case "restart" -> cluster().restart(host(words[1]));
            case "forget" -> host(words[1]).disk().forgetMembers();
            case "wipe" -> host(words[1]).wipe();
            case "hand-over" -> host(words[1]).handle(new Input.TransferLeadership());
            case "state" -> cluster().hosts().forEach(printer::state);
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean links(String name, String[] words) {
        switch (name) {
            case "cut" -> cluster().cut(host(words[1]), host(words[2]));
            case "break" ->
                cluster()
                        .closeLink(cluster()
                                .link(host(words[1]).id(), host(words[2]).id())
                                .pair);
            case "isolate" -> cluster().isolate(host(words[1]));
            case "deaf" -> {
                PeerId deaf = host(words[1]).id();
                cluster().swallowed = (to, message) -> to.equals(deaf);
            }
            case "heal" -> {
                if (words.length == 1) {
                    cluster().healAll();
                } else {
                    cluster().heal(host(words[1]), host(words[2]));
                }
            }
            case "deliver", "lose" -> arrive(words, name.equals("deliver"));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void arrive(String[] words, boolean arrives) {
        PeerId from = host(words[1].substring(0, words[1].indexOf('>'))).id();
        PeerId to = host(words[1].substring(words[1].indexOf('>') + 1)).id();
        Lane lane = words[words.length - 1].equals("live") ? Lane.LIVE : Lane.LOG;
        int count = words.length > 2 && !words[2].equals("live") ? Integer.parseInt(words[2]) : 1;
        for (int i = 0; i < count; i++) {
            BroadcastCluster.Link link = cluster().link(from, to);
            PeerMessage message = link == null ? null : link.loseOne(from, lane);
            while (message instanceof MembershipState) { // transcripts do not show it
                cluster().host(to).handle(new Input.Received(from, link.number, message));
                message = link.loseOne(from, lane);
            }
            if (message == null) {
                printer.say("nothing is under way");
                return;
            }
            printer.arrives(from, to, message, arrives);
            if (arrives) {
                cluster().host(to).handle(new Input.Received(from, link.number, message));
            }
        }
    }

    private BroadcastHost host(String id) {
        return cluster().host(Integer.parseInt(id));
    }
}
