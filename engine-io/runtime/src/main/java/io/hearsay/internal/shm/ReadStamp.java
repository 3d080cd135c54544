package io.hearsay.internal.shm;

/** Checks whether a value that was read from a table has changed since, without reading it again. Thread-safe. */
public interface ReadStamp
{
    /** The stamp of a value that must be read again each time. */
    ReadStamp NEVER_CURRENT = new ReadStamp()
    {
        @Override
        public boolean isCurrent()
        {
            return false;
        }

        @Override
        public boolean expires()
        {
            return false;
        }
    };

    /** Returns true if a new read would return the same value. A false result does not imply a change. */
    boolean isCurrent();

    /** Returns true if the stamp can stop being current although the table has not changed. */
    boolean expires();
}
