package io.odradek;

/** Carries the log and the summary in a test's failure. Test runners print suppressed exceptions, and have no other common place for them. */
final class BrokerLog extends Exception {
    private static final long serialVersionUID = 1;

    /** Either may be empty. */
    BrokerLog(String log, String summary) {
        super((part("the log of Odradek", LogFile.lastLines(log)) + part("the topics, groups and transactions of Odradek", summary)).strip(), null, false, false);
    }

    private static String part(String heading, String text) {
        return text.isEmpty() ? "" : heading + "\n" + text + "\n\n";
    }
}
