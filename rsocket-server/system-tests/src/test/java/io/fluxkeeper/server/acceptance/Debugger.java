package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Injects faults into an unmodified peer through the JDK's debug interface. Closing the debugger removes the faults.
 */
record Debugger(VirtualMachine vm) implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("dt_socket at address: (\\d+)");
    private static final int EVENT_POLL_MILLIS = 50;

    /** @param standardOutput the peer's output, which contains the JVM's debug port */
    static Debugger attach(String standardOutput) throws Exception {
        Matcher listening = LISTENING.matcher(standardOutput);
        assertThat(listening.find()).as(standardOutput).isTrue();
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        arguments.get("hostname").setValue("127.0.0.1");
        arguments.get("port").setValue(listening.group(1));
        return new Debugger(connector.attach(arguments));
    }

    /** Stops a thread, as a stalled disk or an overloaded processor would. */
    ThreadReference suspend(String threadName) {
        List<ThreadReference> threads = vm.allThreads();
        ThreadReference thread = threads.stream()
                .filter(each -> each.name().startsWith(threadName))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no thread " + threadName + " in " + threads));
        thread.suspend();
        return thread;
    }

    /** Runs an action while the peer treats loopback clients as clients from another machine. */
    <T> T withClientsRemote(Callable<T> action) throws Exception {
        Method isLoopback = vm.classesByName("java.net.Inet4Address")
                .get(0)
                .methodsByName("isLoopbackAddress")
                .get(0);
        BreakpointRequest breakpoint = vm.eventRequestManager().createBreakpointRequest(isLoopback.location());
        breakpoint.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        breakpoint.enable();
        FutureTask<T> task = new FutureTask<>(action);
        new Thread(task, "remote-client").start();
        while (!task.isDone()) {
            EventSet events = vm.eventQueue().remove(EVENT_POLL_MILLIS);
            if (events != null) {
                for (Event event : events) {
                    if (event instanceof BreakpointEvent hit) {
                        hit.thread().forceEarlyReturn(vm.mirrorOf(false));
                    }
                }
                events.resume();
            }
        }
        breakpoint.disable();
        return task.get();
    }

    @Override
    public void close() {
        vm.dispose();
    }
}
