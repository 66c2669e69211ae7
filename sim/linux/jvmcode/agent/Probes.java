package trial.agent;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;

/** The methods that rewritten classes call. None of them throws. */
public final class Probes {
    /** One byte for each site. Trial writes it, and a site with a zero costs no system call. */
    static final ByteBuffer FLAGS = ByteBuffer.allocateDirect(1 << 17);

    private static final int NOT_REACHED = 1;
    private static final int WANTS_DETAILS = 4;

    private static final ThreadLocal<State> STATE = new ThreadLocal<>();

    private static final class State {
        /** The agent is describing something, and may call getMessage of the user. */
        boolean busy;
        /** The latest exception that a handler has got, and the site of that handler. An exception can hold large values. */
        WeakReference<Throwable> caught;
        int handler;
    }

    private Probes() {}

    /** A line begins. */
    public static void line(int site) {
        if (FLAGS.get(site) != 0) {
            hit(site, null, null);
        }
    }

    /** A handler begins. */
    public static void caught(Object exception, Object[] locals, int site) {
        passed((Throwable) exception);
        if (FLAGS.get(site) != 0) {
            hit(site, (Throwable) exception, locals);
        }
    }

    /** A notable method of a library begins. */
    public static void called(Object[] arguments, int site) {
        if (FLAGS.get(site) != 0) {
            hit(site, null, arguments);
        }
    }

    /** A handler throws an exception. */
    public static void raised(Object exception, int site) {
        State state = enter();
        if (state == null) {
            return;
        }
        try {
            state.caught = null;
            if ((FLAGS.get(site) & WANTS_DETAILS) != 0 && exception != null) {
                StringBuilder message = begin("raised", site);
                Details.error(message, (Throwable) exception);
                Channel.send(message.append('}').toString());
            }
        } catch (Throwable e) {
            Channel.fail(e);
        } finally {
            state.busy = false;
        }
    }

    /** An exception leaves a method. That is an event only if no other method of the user can catch it. */
    public static void escaped(Object exception, Object[] arguments, int site) {
        passed((Throwable) exception);
        State state = (FLAGS.get(site) & WANTS_DETAILS) == 0 || exception instanceof StackOverflowError ? null : enter();
        if (state == null) {
            return;
        }
        try {
            StackTraceElement[] stack = Details.stack();
            for (int i = 1; i < stack.length; i++) {
                if (Details.OWN.contains(stack[i].getClassName())) {
                    return;
                }
            }
            send(site, (Throwable) exception, arguments, stack);
        } catch (Throwable e) {
            Channel.fail(e);
        } finally {
            state.busy = false;
        }
    }

    /** Notices that a method which the latest handler has called throws that handler's exception again, perhaps as a cause. */
    private static void passed(Throwable exception) {
        State state = STATE.get();
        if (state == null || state.caught == null || state.busy) {
            return;
        }
        boolean again = false;
        state.busy = true;
        try {
            for (Throwable cause : Details.causes(exception)) {
                again |= cause == state.caught.get(); // equals could be code of the user
            }
        } catch (Throwable e) {
            Channel.fail(e);
        } finally {
            state.busy = false;
        }
        if (again) {
            raised(exception, state.handler);
        }
    }

    private static void hit(int site, Throwable exception, Object[] values) {
        State state = enter();
        if (state == null) {
            return;
        }
        try {
            Agent.retire();
            if (exception != null) {
                state.caught = new WeakReference<>(exception);
                state.handler = site;
            }
            send(site, exception, values, (FLAGS.get(site) & WANTS_DETAILS) == 0 ? null : Details.stack());
        } catch (Throwable e) {
            Channel.fail(e);
        } finally {
            state.busy = false;
        }
    }

    private static void send(int site, Throwable exception, Object[] values, StackTraceElement[] stack) {
        int flags = FLAGS.get(site);
        FLAGS.put(site, (byte) (flags & ~NOT_REACHED));
        StringBuilder message = begin("hit", site).append(",\"flags\":").append(flags);
        if (stack != null) {
            Details.describe(message, stack, exception, values);
        }
        Channel.send(message.append('}').toString());
    }

    /** Begins a message about a site. Trial sees only the carrier of a virtual thread, so the message identifies that thread. */
    private static StringBuilder begin(String op, int site) {
        StringBuilder message = Channel.begin(op).append(",\"site\":").append(site);
        Thread thread = Thread.currentThread();
        if (thread.getClass().getName().equals("java.lang.VirtualThread")) {
            message.append(",\"virtualThread\":").append(thread.getId());
        }
        return message;
    }

    /** Returns the state of this thread and makes it busy, or returns null if it is busy already. */
    private static State enter() {
        State state = STATE.get();
        if (state == null) {
            state = new State();
            STATE.set(state);
        } else if (state.busy) {
            return null;
        }
        state.busy = true;
        return state;
    }
}
