package io.hearsay.system.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;

/**
 * Checks the events of {@link FileWorkload}:
 * <ul>
 * <li>Each version that a node exposes has the complete contents of one put of that name, the same on all nodes.</li>
 * <li>The listeners of a directory never return to a lower version, not even after a kill.</li>
 * <li>At each checkpoint, all nodes have the same versions, and none is older than a confirmed put.</li>
 * <li>A put fails, or a file is reported as unavailable, only between a round's first fault and its recovery.</li>
 * </ul>
 */
final class FileHistory
{
    private final Map<String, Put> puts = new HashMap<>();
    private final Map<String, Long> confirmedNs = new HashMap<>();
    private final List<Sighting> sightings = new ArrayList<>();
    private final Map<String, Checkpoint> checkpoints = new HashMap<>();
    private final Set<String> failureMessages = new HashSet<>();
    private final Map<String, String> highestVersions = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final List<Interval> faultyPeriods;

    private record Put(String id, String name, long startNs)
    {
    }

    private record Sighting(String process, long timeNs, String name, String version, String put)
    {
        Sighting(final String process, final EventLog.Event event)
        {
            this(process, event.timeNs(), event.text(0), event.text(1), event.text(2));
        }

        @Override
        public String toString()
        {
            return process + " has the version " + version + " of " + name + " at " + History.format(timeNs);
        }
    }

    /** The files of one process by name. */
    private record Checkpoint(String id, String process, long timeNs, Map<String, Sighting> files)
    {
    }

    FileHistory(final List<Interval> faultyPeriods)
    {
        this.faultyPeriods = faultyPeriods;
    }

    /** Adds an event. The processes of a host must be added in the order of their starts. */
    void add(final String process, final EventLog.Event event)
    {
        switch (event.type())
        {
            case FILE_PUT -> puts.put(event.text(0), new Put(event.text(0), event.text(1), event.timeNs()));
            case FILE_CONFIRMED -> confirmedNs.put(event.text(0), event.timeNs());
            case FILE_FAILED ->
            {
                failureMessages.add(event.error(1).getMessage());
                requireFault(process, event.timeNs(), event.error(1));
            }
            case FILE_SEEN -> onSeen(new Sighting(process, event), event.text(3));
            case FILE_CHECKPOINT -> checkpoints.put(
                process + ' ' + event.text(0), new Checkpoint(event.text(0), process, event.timeNs(), new HashMap<>()));
            case FILE_STATE ->
            {
                sightings.add(new Sighting(process, event));
                checkpoints.get(process + ' ' + event.text(3)).files.put(event.text(0), sightings.getLast());
            }
            default -> throw new IllegalArgumentException(event.type() + " is not an event of a file store.");
        }
    }

    /**
     * Judges an error if it reports an unavailable file, or repeats the failure of a put that has been added. Returns
     * false for any other error, which the other checkers must judge.
     */
    boolean tryAddError(final String process, final long timeNs, final Throwable error)
    {
        final boolean isUnavailable =
            error instanceof Warning warning && warning.code() == Warning.Code.FILE_UNAVAILABLE;
        if (isUnavailable)
        {
            requireFault(process, timeNs, error);
        }
        return isUnavailable || failureMessages.contains(error.getMessage());
    }

    /** Returns the violations, and adds the numbers of puts and checked versions to a summary. */
    List<String> check(final Map<String, Integer> summary)
    {
        final Map<String, Sighting> firstSightings = new HashMap<>();
        sightings.forEach(sighting -> firstSightings.merge(
            sighting.version, sighting, (first, second) -> first.timeNs <= second.timeNs ? first : second));
        for (final Sighting sighting : sightings)
        {
            final Put put = puts.get(sighting.put);
            if (put == null || !put.name.equals(sighting.name))
            {
                violations.add(sighting + ", whose contents are not those of a put of that name: " + sighting.put);
            }
            else if (!firstSightings.get(sighting.version).put.equals(put.id))
            {
                violations.add(sighting + ", whose contents differ between nodes.");
            }
        }
        checkpoints.values().forEach(checkpoint -> checkFiles(checkpoint, firstSightings));

        summary.put("file puts", puts.size());
        summary.put("file puts confirmed", confirmedNs.size());
        summary.put("file versions checked", firstSightings.size());
        if (firstSightings.isEmpty() || confirmedNs.isEmpty() || checkpoints.isEmpty())
        {
            violations.add("No file version, no confirmed put or no checkpoint was checked.");
        }
        return violations;
    }

    private void onSeen(final Sighting sighting, final String directory)
    {
        sightings.add(sighting);
        final String previous = highestVersions.put(directory + ' ' + sighting.name, sighting.version);
        if (previous != null && previous.compareTo(sighting.version) > 0)
        {
            violations.add(sighting + ", although its directory had the higher version " + previous + ".");
        }
    }

    private void checkFiles(final Checkpoint checkpoint, final Map<String, Sighting> firstSightings)
    {
        confirmedNs.forEach((id, timeNs) ->
        {
            final Put put = puts.get(id);
            final Sighting file = checkpoint.files.get(put.name);
            // All processes have the same clock, so a version that existed before a put began is lower than the put's.
            if (timeNs < checkpoint.timeNs && (file == null || firstSightings.get(file.version).timeNs < put.startNs))
            {
                violations.add(checkpoint.process + " has lost the confirmed put " + id + " of " + put.name +
                    " at checkpoint " + checkpoint.id + ".");
            }
        });
        for (final Checkpoint other : checkpoints.values())
        {
            if (other.id.equals(checkpoint.id) && !versions(other).containsAll(versions(checkpoint)))
            {
                violations.add(
                    other.process + " and " + checkpoint.process + " have different files at checkpoint " + other.id);
            }
        }
    }

    private static List<String> versions(final Checkpoint checkpoint)
    {
        return checkpoint.files.values().stream().map(Sighting::version).toList();
    }

    private void requireFault(final String process, final long timeNs, final Throwable error)
    {
        if (faultyPeriods.stream().noneMatch(period -> period.covers(timeNs, timeNs)))
        {
            violations.add(process + " has an error without a fault at " + History.format(timeNs) + ": " + error);
        }
    }
}
