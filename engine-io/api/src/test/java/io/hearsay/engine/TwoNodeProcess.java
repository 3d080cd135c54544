package io.hearsay.engine;

import java.nio.file.Path;
import java.util.Locale;

import io.hearsay.Hearsay;

/** Starts and closes two nodes, and prints their log. */
final class TwoNodeProcess
{
    private TwoNodeProcess()
    {
    }

    public static void main(final String[] args)
    {
        Locale.setDefault(Locale.ROOT);
        System.setErr(System.out);
        System.setProperty("hearsay.warmUp", "false");
        for (int i = 0; i < 2; i++)
        {
            Hearsay.builder().option("hearsay.insecure", "true").bind("127.0.0.1:0")
                .directory(Path.of(args[0], "node-" + i)).build().start().close();
        }
    }
}
