package io.hearsay.internal.cli;

/**
 * Starts the command line. Mentions no library, so that it can say which ones are missing where the artifact is on the
 * class path without them.
 */
public final class Main
{
    private Main()
    {
    }

    public static void main(final String[] args)
    {
        try
        {
            HearsayCommand.main(args);
        }
        catch (final NoClassDefFoundError ex)
        {
            System.err.println("hearsay: " + ex.getMessage().replace('/', '.') + " is missing: the command line " +
                "needs info.picocli:picocli, and 'metrics' io.prometheus:prometheus-metrics-exporter-httpserver; " +
                "hearsay.jar, published as hearsay-VERSION-all.jar, has both");
            System.exit(1);
        }
    }
}
